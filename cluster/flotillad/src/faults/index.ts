/** What breaks the cluster, and heals it. Start with `prepare.ts`, which has all kinds of faults. */

export { act } from "./actions.ts";
export { type ClusterFaults, clusterFaults } from "./cluster-faults.ts";
export { listeningIn } from "./listening.ts";
export { podContainers, processesOf } from "./pod-containers.ts";
export { holderOf } from "./pod-sandbox.ts";
