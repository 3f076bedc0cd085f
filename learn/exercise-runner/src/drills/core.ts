// Runs and proves drills in any drill environment. It also works in a browser.
export { actionsIn } from "./drill/actions.ts";
export { describeCluster } from "./drill/cluster.ts";
export {
  type ActiveDrill,
  type DrillEnvironment,
  isLocked,
  type Snapshots,
} from "./drill/environment.ts";
export {
  type ProofOptions,
  planTrials,
  runTrial,
  type Trial,
  type TrialResult,
  trialText,
} from "./drill/proof.ts";
export { DrillSession } from "./drill/session.ts";
export { drillShell } from "./drill/shell.ts";
export { DrillError } from "./errors.ts";
export { DrillServer } from "./server.ts";
export { runDrillCommand, type Terminal } from "./terminal/run-command.ts";
