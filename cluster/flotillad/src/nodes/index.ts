/** Node provisioning. Start with `provisioner.ts`. */
export { clusterLabels } from "./components.ts";
export { containerdPaths, findBinary, mirrorOf, PAUSE, removeContainerdLeftovers } from "./containerd.ts";
export { currentContainerId } from "./current-container.ts";
export { chooseNodeStorage, freeSpace_bytes, powerFailureLimit } from "./disk-support.ts";
export { createDocker, type Docker, removeContainers } from "./docker.ts";
export { drain, removeNode } from "./drain.ts";
export type { BridgePort, Driver, NodeNamespaces, PidNamespaceMode } from "./driver.ts";
export { ComponentFailedError, CrashLoopDetector, lastError } from "./failures.ts";
export { natScript } from "./nat.ts";
export { NetnsDriver } from "./netns.ts";
export { type ComponentStatus, NodeHandle } from "./node-handle.ts";
export { manifestWriter, type PrepareResult } from "./prepare.ts";
export { NodeProvisioner, type ProvisionerDeps } from "./provisioner.ts";
export { applyResources, checkResources, dockerCgroupProblem, dockerResourceProblem, thisHost } from "./resources.ts";
