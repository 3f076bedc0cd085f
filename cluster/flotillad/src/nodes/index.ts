/** Node provisioning. Start with `provisioner.ts`. */
export {
  clusterLabels,
  IMAGE_GC,
  kubeletFiles,
  type NodeContext,
  nodeContainerLabels,
} from "./components.ts";
export { adviseAddingContainers, adviseStartingContainer } from "./container-advice.ts";
export { ContainerDriver, ENGINE_POOLS } from "./container-driver.ts";
export {
  containerdPaths,
  ensureMirrorToken,
  findBinary,
  getMirrorAddress,
  PAUSE,
} from "./containerd.ts";
export { limitDisksToHost } from "./disk-space.ts";
export { chooseNodeStorage, freeSpaceBytes, powerFailureLimit } from "./disk-support.ts";
export { DOCKER_PATHS } from "./docker-engine.ts";
export { cordon, drain, removeNode, requireDrainable } from "./drain.ts";
export type { Driver } from "./driver.ts";
export { ComponentFailedError, CrashLoopDetector, lastError } from "./failures.ts";
export { describeNodes, HollowNodes, notOnHollowNode } from "./hollow-nodes.ts";
export { createHollowProcess, HOLLOW_COMPONENT, hollowLogFile } from "./hollow-process.ts";
export { hasKubeletReported } from "./kubelet-report.ts";
export { splitLabels } from "./labels.ts";
export { natScript } from "./nat.ts";
export { NetnsDriver } from "./netns.ts";
export { type ComponentStatus, NodeHandle } from "./node-handle.ts";
export { kubeletConfigWriter, manifestWriter, type PrepareResult } from "./prepare.ts";
export { NodeProvisioner, type ProvisionerDeps } from "./provisioner.ts";
export {
  checkResources,
  dockerCgroupProblem,
  dockerResourceProblem,
  thisHost,
} from "./resources.ts";
export { getUserMounts, MOUNT_POINTS, readBaseLinks } from "./root-file-system.ts";
export { nodeShell } from "./shell.ts";
export { DEFAULT_FILES } from "./system-files.ts";
