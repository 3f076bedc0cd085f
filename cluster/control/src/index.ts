/**
 * The cluster-independent implementation of the control API (flotilla.control.v1). Start with
 * `backend.ts`.
 */

export {
  type ControlBackend,
  type FaultBackend,
  healFaults,
  injectFault,
} from "./backend.ts";
export { ACTION_NAMES } from "./faults/action-names.ts";
export type { Effect, InjectedFault } from "./faults/injected.ts";
export { FaultLeases, type FaultLeasesDeps, type SavedFault } from "./faults/leases.ts";
export { droppedPackets, getTableName, lossEffect, portMatches } from "./faults/network-rules.ts";
export { pinTarget } from "./faults/pin-target.ts";
export { streamHandler, unaryHandler } from "./grpc-errors.ts";
export { controlHandlers } from "./handlers.ts";
export { leaseHolder } from "./lease-holder.ts";
export { Steps } from "./progress.ts";
export {
  type Component,
  hasLeaderElection,
  type Leaders,
  parseLeaderAlias,
  resolveTarget,
  type Target,
} from "./targets.ts";
