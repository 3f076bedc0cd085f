/** Checks a `flotilla up` request, and stores a cluster's state. Start with `up-request.ts`. */

export { checkFlags } from "./check-flags.ts";
export { type DownCause, type DownNodes, findDownByUser, recordDown } from "./down-nodes.ts";
export { listNewMounts, requireHostAccess } from "./host-access.ts";
export { hasNodePrograms, installRelease } from "./install-release.ts";
export {
  dialRegistries,
  persistProxies,
  pullForCluster,
  type RegistryAccess,
  withClusterNoProxy,
} from "./registry-access.ts";
export {
  type ClusterState,
  type Forward,
  isRestoring,
  listRestoreWarnings,
  type PendingOperation,
  readState,
  type ServicePort,
  writeState,
} from "./state-file.ts";
export { loadClusterFile, type ParsedRequest, parseUpRequest } from "./up-request.ts";
