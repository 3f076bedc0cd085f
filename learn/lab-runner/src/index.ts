export { createLabRunner, type LabRunnerDeps } from "./app.ts";
export type { LabRunnerConfig } from "./config.ts";
