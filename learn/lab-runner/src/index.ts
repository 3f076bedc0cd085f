export { createTutor, type TutorPorts } from "./assemble.ts";
export type { TutorConfig } from "./config.ts";
