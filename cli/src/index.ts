// The functions behind the commands, for tests. Each takes a context, and the command's arguments
// and flags as one object. None handles signals or exits the process.
export { compareReports, runExperiments, showReports } from "@flotilla/chaos-runner/commands";
export { check, createExperiment, explore } from "@flotilla/check";
export { runDrill } from "@flotilla/exercise-runner/drills";
export { runLab } from "@flotilla/exercise-runner/labs";
export { down } from "./commands/cluster.ts";
export { up } from "./commands/up.ts";
export { createContext } from "./create-context.ts";
export { readHostEnvironment } from "./host-environment.ts";
