/** Starts, supervises and finds processes. Start with `supervised.ts`. */

export {
  CLUSTER_WEIGHT,
  cgroupProcesses,
  joinDaemons,
  removeCgroups,
  setCgroupWeight,
} from "./cgroups.ts";
export { SystemContainers } from "./containers.ts";
export {
  createDocker,
  type Docker,
  eachContainer,
  removeContainers,
} from "./docker.ts";
export {
  CRI_PREFIX,
  containerLogs,
  loggedComponents,
  previousContainerLog,
  readLog,
} from "./logs.ts";
export { cgroupLimitsProblem, limitNodeCgroup } from "./node-cgroup.ts";
export { makeNodeDirectory, readNodeFile } from "./node-directory.ts";
export { NodeDisk } from "./node-disk.ts";
export { nodeProcesses } from "./node-processes.ts";
export {
  allPids,
  hasOtherRecord,
  inspect,
  isLabeled,
  seesDirectory,
  withOwnerLabel,
} from "./owner.ts";
export { readRecord, writeRecord } from "./record.ts";
export { SHELL_WRAPPER, wrappedProcess } from "./shell-wrapper.ts";
export {
  type InheritedDescriptor,
  isPaused,
  type ProcessSpec,
  Supervised,
  terminateProcess,
} from "./supervised.ts";
export { unmountAll, unmountForRemoval, unmountSecrets } from "./unmount.ts";
export {
  DELEGATION_PROBLEMS,
  type Delegation,
  inspectDelegation,
  UserScope,
} from "./user-scope.ts";
export { VolumeDisks } from "./volume-disks.ts";
