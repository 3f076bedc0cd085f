/** What breaks the cluster, and heals it. Start with `prepare.ts`, which has all kinds of faults, and `leases.ts`, which ends them. */

export { act } from "./act.ts";
export { ACTION_NAMES } from "./action-names.ts";
export { simpleFault } from "./break.ts";
export { type ClusterFaults, clusterFaults } from "./cluster-faults.ts";
export type { Effect, Injected } from "./injected.ts";
export { FaultLeases, type SavedFault } from "./leases.ts";
export { listeningIn } from "./listening.ts";
export { droppedPackets, isLossOnly, portMatches, tableOf } from "./network-rules.ts";
export { podContainers, processesOf } from "./pod-containers.ts";
export { holderOf } from "./pod-place.ts";
export { settleTarget } from "./settle.ts";
