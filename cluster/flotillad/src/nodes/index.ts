/** What makes a machine. Start with `provisioner.ts`. */
export { clusterLabels } from "./components.ts";
export { containerdPaths, containerdProblem, findProgram, mirrorOf, PAUSE, removeContainerdTraces } from "./containerd.ts";
export { dockerProblem, ownContainer } from "./current-container.ts";
export { createDocker, type Docker, removeContainers } from "./docker.ts";
export { drain, removeNode } from "./drain.ts";
export type { CardTo, Driver, MachineHosts, View } from "./driver.ts";
export { ComponentFailure, FailureWatch, lastError } from "./failures.ts";
export { type ComponentStatus, Machine } from "./machine.ts";
export { natScript } from "./nat.ts";
export { NetnsDriver } from "./netns.ts";
export { ownManifests, type Prepared } from "./prepare.ts";
export { MachineMaker, type MakerPorts } from "./provisioner.ts";
