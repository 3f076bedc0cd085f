// The cluster's components as processes in virtual time, for tests that build their own cluster.

export {
  type ContainerObserver,
  type PodIdentity,
  SimulatedRuntime,
} from "@flotilla/kubelet/simulated";
export { connect } from "./components/access.ts";
export { apiServer } from "./components/api-server.ts";
export { controllerManager } from "./components/controller-manager.ts";
export { kubelet } from "./components/kubelet/kubelet.ts";
export { scheduler } from "./components/scheduler.ts";
export { hollowContainers } from "./runtime/hollow.ts";
export { SimProcess } from "./virtual/process.ts";
export { type Program, Supervisor } from "./virtual/supervisor.ts";
