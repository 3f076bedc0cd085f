/**
 * The desired state of a cluster (start with `schema.ts`), and the paths of its files and binaries.
 */
export { buildNodes, resize } from "./build-nodes.ts";
export { buildFlags, buildSpec } from "./build-spec.ts";
export { planChange } from "./change.ts";
export { chooseNetwork } from "./choose-network.ts";
export { CLOUD_PORTS, cloudAddress } from "./cloud.ts";
export { checkConflicts } from "./conflicts.ts";
export {
  DISTRIBUTED_COMPONENTS,
  describeRelease,
  formatInstance,
  getDistribution,
  NODE_PROGRAMS,
  type Release,
  type UpstreamSpec,
} from "./distribution.ts";
export {
  type ClusterPatch,
  type DesiredCluster,
  mergeDocuments,
  pickExported,
  toDocument,
} from "./document.ts";
export {
  activeShortcuts,
  FAILOVER_MODES,
  type Failover,
  failoverArgs,
  failoverFlags,
  SHORTCUTS,
} from "./failover.ts";
export { getFlagName } from "./fields.ts";
export { createPatchFromFlags } from "./flag-patch.ts";
export {
  COMPONENT_NAMES,
  COMPONENTS,
  type ComponentName,
  type FlagCheck,
  type FlagValues,
  flagProblem,
  withFlags,
} from "./flags.ts";
export {
  componentCommand,
  componentEnv,
  getBundlePath,
  getInstallDirs,
  type Install,
  largeClusterEnv,
  nodeCommand,
  WORKLOAD_IMAGE,
} from "./install.ts";
export {
  type EgressRule,
  isHostName,
  listHostCidrs,
  parseEgressRule,
} from "./isolation.ts";
export {
  KUBEADM_CONFIG_FILE,
  KUBEADM_NODE_FILE,
  type KubeadmNode,
  POD_NETWORK_MANIFEST,
} from "./kubeadm-node.ts";
export {
  clusterLayout,
  getTemporaryDirectory,
  type Layout,
  type NodeLayout,
  nodeDirs,
  nodeLayout,
} from "./layout.ts";
export {
  loadBalancerAddresses,
  loadBalancerRanges,
  localAddressCommands,
} from "./load-balancer-addresses.ts";
export {
  DEFAULT_NETWORK,
  getFamilies,
  getGateway,
  getHostAddress,
  getNodeAddresses,
  getRanges,
  HOST_NAME,
  ipv6NodeSubnet,
  isIPv6Only,
  listAllRanges,
  type Network,
  rangesText,
  toIpv6,
} from "./network.ts";
export {
  FLOTILLA_PATHS,
  locateOnNode,
  NODE_INSTALL,
  NODE_PATHS,
  STAGING,
} from "./node-paths.ts";
export { getProxyMode, withKernelProxy } from "./proxy-mode.ts";
export {
  getMinor,
  getOfficialImage,
  hasSameMinors,
  requireAllowedUpgrade,
  requireSupportedEtcd,
  requireSupportedVersion,
  resolveSource,
} from "./releases.ts";
export {
  getResources,
  quantityProblem,
  RESOURCE_NAMES,
  type ResourceName,
} from "./resources.ts";
export type { ClusterDocument } from "./schema.ts";
export {
  apiServiceAddress,
  type ClusterSpec,
  DNS_DOMAIN,
  defaultNodes,
  describeSpec,
  dnsAddress,
  getHollowCount,
  getNodeCount,
  type Isolation,
  inSubnet,
  listCreatedAs,
  listNodes,
  type NodeSpec,
  nodeAddress,
  nodeLeaseDurationSeconds,
  type PortMapping,
  type Role,
  SpecError,
  usesHostDocker,
  validateSpec,
  withNode,
} from "./spec.ts";
export {
  awaitsInit,
  type ClusterRecord,
  type ClusterStatus,
  getRole,
  isMember,
  listControlPlanes,
  type Membership,
} from "./status.ts";
export * from "./tracing.ts";
