/** Starts processes, watches over them, and finds those that run. Start with `supervised.ts`. */

export { CLUSTER_WEIGHT, cgroupProcesses, joinDaemons, MACHINE_WEIGHT, removeCgroups, weighCgroup } from "./cgroups.ts";
export { SystemContainers } from "./containers.ts";
export { CRI_PREFIX, containerLogs, previousContainerLog, readLog } from "./logs.ts";
export { everyProcess } from "./node-processes.ts";
export { allPids, hasOtherRecord, inspect, isLabeled, runsBinaryIn, seesDirectory, withOwnerLabel } from "./owner.ts";
export { readRecord, writeRecord } from "./record.ts";
export { BELOW_SHELL, programOf } from "./shell-wrapper.ts";
export { endProcess, type InheritedDescriptor, isPaused, type ProcessSpec, Supervised } from "./supervised.ts";
export { unmountAll, unmountForRemoval, unmountSecrets } from "./unmount.ts";
