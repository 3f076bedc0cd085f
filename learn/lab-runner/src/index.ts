export { createLabRunner, type LabRunnerDeps } from "./assemble.ts";
export type { LabRunnerConfig } from "./config.ts";
