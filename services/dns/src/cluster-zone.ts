// Resolves the names of the cluster's zone, without a server or sockets.
export { clusterInformers, createClusterFacts } from "./cluster-facts.ts";
export type { ClusterFacts } from "./facts.ts";
export { answerZone } from "./zone.ts";
