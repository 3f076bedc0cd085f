/** The collectors and routes that need no files, sockets or processes, so that the playground can run them in a browser. */
export { type AnyCluster, type Collector, type Sources, Turns } from "./collector.ts";
export { apiProbe } from "./collectors/api-probe.ts";
export { clusterState } from "./collectors/cluster.ts";
export { faultList } from "./collectors/faults.ts";
export { leaders } from "./collectors/leaders.ts";
export { objects } from "./collectors/objects.ts";
export { writeProbe } from "./collectors/write-probe.ts";
export { type CommandBackend, pageCommands, speller } from "./command-routes.ts";
export { type ApiServer, apiServerOver } from "./editor/api-server.ts";
export { listedKinds, typeNamed } from "./editor/kinds.ts";
export { editorAnswers } from "./editor/routes.ts";
export { kindOf } from "./kind-of.ts";
export { Observation } from "./observer.ts";
export { pageAnswers } from "./recording-routes.ts";
export { COUNTED, type Counter, countersOn, type RequestCounts, requestCounts } from "./request-counts.ts";
