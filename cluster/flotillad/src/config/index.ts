/** What a cluster looks like, and what users may say about it. Start with `spec.ts`. `change.ts` plans what another `flotilla up` changes. */
export { askedOf, checkFlags, firstSpec } from "./ask.ts";
export { type Asked, planChange } from "./change.ts";
export { CLOUD_PORTS, cloudAddress } from "./cloud.ts";
export { type ComponentName, type FlagValues, withFlags } from "./flags.ts";
export { loadBalancerAddresses, loadBalancerRanges, localAddressCommands } from "./load-balancer-addresses.ts";
export {
  addressesOf,
  addressIn,
  allRangesOf,
  DEFAULT_NETWORK,
  familiesOf,
  gatewayOf,
  hostAddressOf,
  ipv6MachineSubnet,
  ipv6Of,
  isIPv6Only,
  type Network,
  rangeProblem,
  rangesOf,
  rangesText,
} from "./network.ts";
export { readOptionalJson } from "./optional-file.ts";
export { exceptFor, keptProxies, type RegistryAccess } from "./registry-access.ts";
export {
  apiServiceAddress,
  type ClusterSpec,
  controlPlanesOf,
  DNS_DOMAIN,
  describeSpec,
  dnsAddress,
  inSubnet,
  type MachineSpec,
  machinesOf,
  nodeAddress,
  type PortMapping,
  SpecError,
  validateSpec,
  withMachine,
  workersOf,
} from "./spec.ts";
export { type ClusterState, type Forward, readState, type ServicePort, writeState } from "./state-file.ts";
export { upstreamEtcd } from "./upstream-etcd.ts";
