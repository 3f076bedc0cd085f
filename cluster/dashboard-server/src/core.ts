/**
 * The collectors and routes that need no files, sockets or processes, so that the playground can
 * run them in a browser.
 */
export { type Attempt, CallGraph } from "./calls.ts";
export {
  type AnyCluster,
  type Collector,
  type NodeState,
  PerTargetRunner,
  type Sources,
} from "./collector.ts";
export { apiProbe } from "./collectors/api-probe.ts";
export { clusterState } from "./collectors/cluster.ts";
export { faultList } from "./collectors/faults.ts";
export { leaders } from "./collectors/leaders.ts";
export { objects } from "./collectors/objects.ts";
export { writeProbe } from "./collectors/write-probe.ts";
export { type CommandBackend, commandFormatter, commandRoutes } from "./command-routes.ts";
export {
  type EndpointCount,
  parseEndpointCounts,
  ratesBetween,
  setConnectionRates,
} from "./connections.ts";
export { lockRoutes } from "./drill-lock.ts";
export { type ApiServer, apiServerOver } from "./editor/api-server.ts";
export { listedKinds, typeNamed } from "./editor/kinds.ts";
export { editorRoutes } from "./editor/routes.ts";
export { formatKind } from "./format-kind.ts";
export { Observer } from "./observer.ts";
export { RaftTraces } from "./raft-traces.ts";
export { recordingRoutes } from "./recording-routes.ts";
export {
  COUNTED,
  type Counter,
  parseCounters,
  type RequestCounts,
  requestCounts,
} from "./request-counts.ts";
