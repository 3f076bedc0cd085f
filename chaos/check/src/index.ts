export { type CheckOptions, check } from "./command.ts";
export { type ExploreOptions, explore } from "./explore/command.ts";
export { createExperiment, type NewExperimentOptions } from "./wizard/command.ts";
