// Resolves the names of the cluster's zone, without a server or sockets.

export type { ClusterState } from "./cluster-state.ts";
export { clusterInformers, createClusterState } from "./informers.ts";
export { answerZone } from "./zone.ts";
