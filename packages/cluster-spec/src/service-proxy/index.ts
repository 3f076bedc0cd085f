/** The hostnames and ports under which the Service proxy publishes Services and Ingresses. */
export {
  browserHost,
  clusterService,
  isLocal,
  localService,
  normalizeHost,
  renamedHost,
  type ServiceRef,
  shortService,
} from "./hostnames.ts";
export {
  findPort,
  isTls,
  isWeb,
  mainPort,
  type PortOfService,
  portForward,
  serviceHosts,
  tcpPorts,
} from "./ports.ts";
