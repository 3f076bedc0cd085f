// Loads, runs and checks labs in any lab environment, without the CLI. It also works in a browser.
export { LabError } from "./errors.ts";
export { type FoundLab, findLabDir, inOrder, readLabDir } from "./lab/catalog.ts";
export { type Control, createControlClient } from "./lab/control.ts";
export type {
  ActiveLab,
  LabEnvironment,
  LabEnvironmentDeps,
  ObserverReport,
} from "./lab/environment.ts";
export { createNamespace, journalAt, removeNamespace, SIMULATED } from "./lab/prepare.ts";
export { buildResultsFile } from "./lab/progress.ts";
export type { ScriptResult, Scripts } from "./lab/scripts.ts";
export { observeLab } from "./observe/observer.ts";
export type { Archive } from "./record/archive.ts";
export { entryIn } from "./record/chain.ts";
export { verifyDrills } from "./record/drill-results.ts";
export { Journal } from "./record/journal.ts";
export { listJournals } from "./record/results.ts";
export { isSigned, type Signer } from "./record/signature.ts";
export { LabServer } from "./run/lab-server.ts";
export { runSolution } from "./run/play.ts";
