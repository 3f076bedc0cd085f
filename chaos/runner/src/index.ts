export {
  type ChaosConfig,
  type ChaosDeps,
  type ClusterAccess,
  type ClusterConnection,
  connectApi,
  connectCluster,
  runFiles,
  untilInterrupted,
} from "./app.ts";
export { requireConsent } from "./consent.ts";
export type { LogEntry } from "./logs/excerpt.ts";
export { unsyncedWrites } from "./measure/power.ts";
export { countedSamples, isFailure, type Sample } from "./measure/samples.ts";
export {
  type ClientWorkloadResult,
  EXIT_CODES,
  type Impact,
  type Problem,
  type Verdict,
} from "./measure/verdict.ts";
export { findServedKind, formatApiVersion } from "./operations/kinds.ts";
export { findRolloutProblem, waitForRollout } from "./operations/rollout.ts";
export {
  type ApplyManifests,
  BlockedError,
  type OperationDeps,
  waitUntilDone,
} from "./operations/wait.ts";
export { describeBlockedEgress } from "./report/blocked-egress.ts";
export { fidelity, findCaveat } from "./report/conditions.ts";
export { formatCount } from "./report/count.ts";
export { median } from "./report/figures.ts";
export { writeReport } from "./report/files.ts";
export { logsHtml } from "./report/logs.ts";
export { type Lane, labeledBar, strip, type TimeAxis } from "./report/shapes.ts";
export { type TimelineGroup, timeline } from "./report/timeline.ts";
export { escapeXml } from "./report/writers/escape.ts";
export { nameReport, writeFormats, writeReportFile } from "./report/writers/files.ts";
export { list, renderHtmlFacts, renderHtmlReport, section } from "./report/writers/html.ts";
export { renderJUnit, type TestCase } from "./report/writers/junit.ts";
export {
  bullets,
  codeBlock,
  escaped,
  renderMarkdownFacts,
  renderMarkdownReport,
  renderMarkdownTable,
} from "./report/writers/markdown.ts";
export { type Fact, formatFacts } from "./report/writers/text.ts";
export { findCandidates } from "./roles/holders.ts";
export type { Control, RestorePolicy } from "./run/control.ts";
export { listedObjects, readContext } from "./run/fault-context.ts";
export { escapeUnprintable, lastLog } from "./run/last-log.ts";
export { lastView } from "./run/last-view.ts";
export { LeasedFault } from "./run/leased-fault.ts";
export { type Outcome, SEEDS } from "./run/run-all.ts";
export type { Run } from "./run/run-once.ts";
export { type FileOutcome, runFile } from "./run-file.ts";
export type { RequestDeps } from "./watch/attempt.ts";
export { checkHttp } from "./watch/check-http.ts";
export {
  createHttpClient,
  createHttpSender,
  fillId,
  hasId,
  requireContents,
} from "./watch/client.ts";
export { ClusterView } from "./watch/cluster-view.ts";
export { type HttpResult, prepareCall } from "./watch/http.ts";
export { runOpenLoop } from "./watch/open-loop.ts";
export { boundedOutput, LOGGED_OUT, WEBSOCKET_CUT, withLastLine } from "./watch/output.ts";
export { isReady, unreadyPod } from "./watch/unready.ts";
export { describeInjection } from "./workloads/circumstances.ts";
export { WORKLOAD_LABEL } from "./workloads/pod-spec.ts";
