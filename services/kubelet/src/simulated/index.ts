// A container runtime and a host in memory, on which the real kubelet runs in the playground, in
// simulations and on hollow nodes.

export type { ContainerBackend, ContainerSpec, Exit, Task } from "./backend.ts";
export { simulatedConfig } from "./config.ts";
export { connectRuntime } from "./cri.ts";
export { simulatedHardware } from "./hardware.ts";
export { ALL_IMAGES } from "./images.ts";
export {
  type ContainerObserver,
  type PodIdentity,
  type RuntimeTime,
  SimulatedRuntime,
} from "./runtime.ts";
export { withoutCredentials } from "./volumes.ts";
