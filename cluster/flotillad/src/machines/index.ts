/** What makes a machine. Start with `maker.ts`. */
export { ADDON_COMPONENTS, componentImage, registerComponentImages } from "./component-images.ts";
export { clusterLabels } from "./components.ts";
export { containerdPaths, containerdProblem, findProgram, mirrorOf, PAUSE, removeContainerdTraces } from "./containerd.ts";
export { createDocker, type Docker, removeContainers } from "./docker.ts";
export { drain, removeNode } from "./drain.ts";
export type { CardTo, Driver, MachineHosts, View } from "./driver.ts";
export { ComponentFailure, FailureWatch, lastError } from "./failures.ts";
export { type ComponentStatus, Machine } from "./machine.ts";
export { MachineMaker, type MakerPorts } from "./maker.ts";
export { auditLogOf } from "./manifests/audit.ts";
export { COMPONENT_ORDER, CONTROL_PLANE_COMPONENTS, controlPlanePods } from "./manifests/control-plane.ts";
export { staticPodManifest } from "./manifests/static-pod.ts";
export { natScript } from "./nat.ts";
export { NetnsDriver } from "./netns.ts";
export { dockerProblem, ownContainer } from "./own-container.ts";
export { ownManifests, type Prepared } from "./prepare.ts";
export { unmountAll, unmountForRemoval, unmountSecrets } from "./unmount.ts";
