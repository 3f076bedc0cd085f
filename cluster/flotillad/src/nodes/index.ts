/** Node provisioning. Start with `provisioner.ts`. */
export { clusterLabels, nodeContainerLabels } from "./components.ts";
export { ContainerDriver, ENGINE_POOLS } from "./container-driver.ts";
export { containerdPaths, findBinary, mirrorOf, PAUSE, removeContainerdLeftovers } from "./containerd.ts";
export { currentContainerId } from "./current-container.ts";
export { chooseNodeStorage, freeSpace_bytes, powerFailureLimit } from "./disk-support.ts";
export { drain, removeNode } from "./drain.ts";
export type { Driver } from "./driver.ts";
export { ComponentFailedError, CrashLoopDetector, lastError } from "./failures.ts";
export { natScript } from "./nat.ts";
export { NetnsDriver } from "./netns.ts";
export { type ComponentStatus, componentState, NodeHandle } from "./node-handle.ts";
export { manifestWriter, type PrepareResult } from "./prepare.ts";
export { NodeProvisioner, type ProvisionerDeps } from "./provisioner.ts";
export { checkResources, dockerCgroupProblem, dockerResourceProblem, thisHost } from "./resources.ts";
export { nodeShell } from "./shell.ts";
