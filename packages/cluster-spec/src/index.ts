/** The desired state of a cluster (start with `spec.ts`), and the paths of its files and binaries. */
export { type ChangeRequest, changeFlags, planChange, resize } from "./change.ts";
export { chooseNetwork } from "./choose-network.ts";
export { CLOUD_PORTS, cloudAddress, cloudOf } from "./cloud.ts";
export { type ClusterFile, parseClusterFile } from "./cluster-file.ts";
export { activeShortcuts, FAILOVER_MODES, type Failover, failoverArgs, failoverFlags } from "./failover.ts";
export { COMPONENT_NAMES, COMPONENTS, type ComponentName, type FlagCheck, type FlagValues, flagProblem, withFlags } from "./flags.ts";
export { planPools } from "./hollow-pools.ts";
export { changeHostPorts, parseNodePorts, parseRegistryOption } from "./host-ports.ts";
export {
  bundleOf,
  componentCommand,
  componentEnv,
  type Install,
  installDirsOf,
  largeClusterEnv,
  nodeCommand,
  WORKLOAD_IMAGE,
} from "./install.ts";
export { clusterLayout, type Layout, type NodeLayout, nodeDirs, nodeLayout } from "./layout.ts";
export { loadBalancerAddresses, loadBalancerRanges, localAddressCommands } from "./load-balancer-addresses.ts";
export {
  addressesOf,
  allRangesOf,
  DEFAULT_NETWORK,
  familiesOf,
  gatewayOf,
  HOST_NAME,
  hostAddressOf,
  ipv6NodeSubnet,
  ipv6Of,
  isIPv6Only,
  type Network,
  rangesOf,
  rangesText,
} from "./network.ts";
export { hostPathOf, isWithin, KUBERNETES_DIRECTORIES, NODE_PATHS, STAGING } from "./node-paths.ts";
export { changeResources, quantityProblem, RESOURCE_FLAGS, RESOURCE_NAMES, type ResourceName, resourcesOf } from "./resources.ts";
export {
  apiServiceAddress,
  type ClusterSpec,
  controlPlanesOf,
  DNS_DOMAIN,
  defaultNodes,
  describeSpec,
  dnsAddress,
  hollowCountOf,
  inSubnet,
  type NodeSpec,
  nodeAddress,
  nodeCountOf,
  nodeLeaseDurationSeconds,
  nodesOf,
  type PortMapping,
  readSpec,
  SpecError,
  type UpstreamEtcd,
  validateSpec,
  withNode,
  workersOf,
} from "./spec.ts";
export * from "./tracing.ts";
