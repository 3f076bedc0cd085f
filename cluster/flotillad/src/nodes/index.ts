/** Node provisioning. Start with `provisioner.ts`. */
export { clusterLabels, type NodeContext, nodeContainerLabels, viewOf } from "./components.ts";
export { ContainerDriver, ENGINE_POOLS } from "./container-driver.ts";
export { containerdPaths, findBinary, mirrorOf, PAUSE, removeContainerdLeftovers } from "./containerd.ts";
export { currentContainerId } from "./current-container.ts";
export { chooseNodeStorage, freeSpace_bytes, powerFailureLimit } from "./disk-support.ts";
export { drain, removeNode } from "./drain.ts";
export type { Driver } from "./driver.ts";
export { ComponentFailedError, CrashLoopDetector, lastError } from "./failures.ts";
export { KUBELET_DEFAULTS, KUBELET_DEFAULTS_TEXT } from "./kubelet-config.ts";
export { natScript } from "./nat.ts";
export { NetnsDriver } from "./netns.ts";
export { type ComponentStatus, componentState, NodeHandle } from "./node-handle.ts";
export { sharedEntries } from "./node-view.ts";
export { kubeletConfigWriter, manifestWriter, type PrepareResult } from "./prepare.ts";
export { NodeProvisioner, type ProvisionerDeps } from "./provisioner.ts";
export { checkResources, dockerCgroupProblem, dockerResourceProblem, thisHost } from "./resources.ts";
export { nodeShell, SHELL_TOOLS } from "./shell.ts";
