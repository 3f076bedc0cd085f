export { type CompareOptions, compareReports, type ReportOptions, showReports } from "./reports.ts";
export {
  buildChaosDeps,
  buildRunConfig,
  type ExperimentOptions,
  formatRunCommand,
  type RunOptions,
  runExperiments,
} from "./run.ts";
export { printSchema } from "./schema.ts";
