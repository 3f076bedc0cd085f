import { familyOf, type IpFamily, parseAddressRanges, parseCidr } from "@flotilla/base";
import { DELEGATED_AUTH_FLAGS, leaderElectionFlags } from "@flotilla/client";
import { FlagError, type FlagSpecs, type Flags } from "@flotilla/process";
import { defaultConfig, type ManagerConfig } from "./config.ts";

export const FLAGS = {
  kubeconfig: { type: "string", default: "", help: "path to the kubeconfig with which to reach the API server" },
  ...DELEGATED_AUTH_FLAGS,
  "requestheader-client-ca-file": {
    type: "string",
    default: "",
    fixed: "front proxies are not believed here: callers show certificates or tokens of their own",
    help: "authorities of front proxies: none",
  },
  "cluster-name": { type: "string", default: "kubernetes", help: "name of the cluster, for cloud providers: there are none here" },
  "bind-address": { type: "string", default: "0.0.0.0", help: "where to serve https" },
  "secure-port": { type: "int", default: 10257, help: "port of /healthz and /metrics over https; 0: none" },
  "tls-cert-file": { type: "string", default: "", help: "certificate for https; default: one made at start" },
  "tls-private-key-file": { type: "string", default: "", help: "its key" },
  controllers: { type: "list", default: ["*"], help: "controllers to run: *, foo, -foo" },
  "use-service-account-credentials": {
    type: "bool",
    default: false,
    help: "each controller acts as its own service account in kube-system, with the role system:controller:…; otherwise all act as the user of --kubeconfig, who then needs all of their permissions",
  },
  "allocate-node-cidrs": { type: "bool", default: false, help: "give each node a part of --cluster-cidr for its pods" },
  "cluster-cidr": { type: "list", default: [], help: "addresses of pods; in dual-stack clusters one range of each IP family" },
  "node-cidr-mask-size": {
    type: "int",
    default: 0,
    help: "size of a node's part in clusters with one IP family; default 24, or 64 for IPv6",
  },
  "node-cidr-mask-size-ipv4": { type: "int", default: 0, help: "size of a node's IPv4 part; default 24" },
  "node-cidr-mask-size-ipv6": { type: "int", default: 0, help: "size of a node's IPv6 part; default 64" },
  "service-cluster-ip-range": { type: "list", default: [], help: "addresses of services; never given to nodes" },
  "load-balancer-addresses": {
    type: "string",
    default: "",
    help: "addresses for services of type LoadBalancer, such as 172.30.0.200-172.30.0.250, or a range of each IP family; empty: another program gives them addresses",
  },
  "cluster-signing-cert-file": { type: "string", default: "", help: "CA certificate that signs certificate requests" },
  "cluster-signing-key-file": { type: "string", default: "", help: "its key" },
  "cluster-signing-duration": { type: "duration", default: 365 * 24 * 3_600_000, help: "longest validity of signed certificates" },
  "root-ca-file": { type: "string", default: "", help: "CA published to pods as kube-root-ca.crt" },
  "service-account-private-key-file": { type: "string", default: "", help: "signs service account token secrets" },
  "node-monitor-period": { type: "duration", default: defaultConfig.nodeMonitorPeriod_ms, help: "how often nodes are judged" },
  "node-monitor-grace-period": {
    type: "duration",
    default: defaultConfig.nodeMonitorGracePeriod_ms,
    help: "how long a node may be silent before it is unhealthy",
  },
  "node-startup-grace-period": {
    type: "duration",
    default: defaultConfig.nodeStartupGracePeriod_ms,
    help: "the same for a node that just came",
  },
  "node-eviction-rate": { type: "float", default: defaultConfig.nodeEvictionRate, help: "nodes per second whose pods are evicted" },
  "secondary-node-eviction-rate": {
    type: "float",
    default: defaultConfig.secondaryNodeEvictionRate,
    help: "the same in a zone that is largely down",
  },
  "unhealthy-zone-threshold": {
    type: "float",
    default: defaultConfig.unhealthyZoneThreshold,
    help: "share of nodes down that makes a zone unhealthy",
  },
  "large-cluster-size-threshold": {
    type: "int",
    default: defaultConfig.largeClusterSizeThreshold,
    help: "up to this many nodes the secondary rate is 0",
  },
  "terminated-pod-gc-threshold": { type: "int", default: defaultConfig.terminatedPodGcThreshold, help: "finished pods that may stay" },
  "legacy-service-account-token-clean-up-period": {
    type: "duration",
    default: defaultConfig.legacyTokenCleanUpPeriod_ms,
    help: "how long a generated service account token may be unused before it becomes invalid, and then until it is deleted",
  },
  "concurrent-deployment-syncs": { type: "int", default: 5, help: "deployments at once" },
  "concurrent-replicaset-syncs": { type: "int", default: 5, help: "replica sets at once" },
  "concurrent-daemonset-syncs": { type: "int", default: 2, help: "daemon sets at once" },
  "concurrent-statefulset-syncs": { type: "int", default: 5, help: "stateful sets at once" },
  "concurrent-rc-syncs": { type: "int", default: 5, help: "replication controllers at once" },
  "concurrent-job-syncs": { type: "int", default: 5, help: "jobs at once" },
  "concurrent-cron-job-syncs": { type: "int", default: 5, help: "cron jobs at once" },
  "concurrent-ttl-after-finished-syncs": { type: "int", default: 5, help: "finished jobs at once" },
  "concurrent-horizontal-pod-autoscaler-syncs": { type: "int", default: 5, help: "autoscalers at once" },
  "horizontal-pod-autoscaler-sync-period": {
    type: "duration",
    default: defaultConfig.horizontalPodAutoscaler.syncPeriod_ms,
    help: "how often autoscalers look at their metrics",
  },
  "horizontal-pod-autoscaler-downscale-stabilization": {
    type: "duration",
    default: defaultConfig.horizontalPodAutoscaler.downscaleStabilization_ms,
    help: "so long the highest size that metrics asked for is kept",
  },
  "horizontal-pod-autoscaler-tolerance": {
    type: "float",
    default: defaultConfig.horizontalPodAutoscaler.tolerance,
    help: "part of its target by which a metric may be off before anything is done",
  },
  "horizontal-pod-autoscaler-cpu-initialization-period": {
    type: "duration",
    default: defaultConfig.horizontalPodAutoscaler.cpuInitializationPeriod_ms,
    help: "how long after its start a pod's cpu usage may be left out",
  },
  "horizontal-pod-autoscaler-initial-readiness-delay": {
    type: "duration",
    default: defaultConfig.horizontalPodAutoscaler.initialReadinessDelay_ms,
    help: "how long after its start a pod's readiness counts as its first",
  },
  "concurrent-endpoint-syncs": { type: "int", default: 5, help: "endpoints at once" },
  "concurrent-service-endpoint-syncs": { type: "int", default: 5, help: "services at once whose endpoint slices are written" },
  "concurrent-namespace-syncs": { type: "int", default: 10, help: "namespaces at once" },
  "concurrent-gc-syncs": { type: "int", default: 20, help: "objects at once" },
  ...leaderElectionFlags("kube-controller-manager"),
} satisfies FlagSpecs;

export type ManagerFlags = Flags<typeof FLAGS>;

/** Converts the flags into the configuration. Files are only read once, here. */
export function configOf(flags: ManagerFlags, readFile: (path: string) => string): ManagerConfig {
  const file = (path: string) => (path === "" ? undefined : readFile(path));
  const certPem = file(flags["cluster-signing-cert-file"]);
  const keyPem = file(flags["cluster-signing-key-file"]);
  return {
    controllers: flags.controllers,
    concurrentSyncs: {
      deployment: flags["concurrent-deployment-syncs"],
      replicaSet: flags["concurrent-replicaset-syncs"],
      daemonSet: flags["concurrent-daemonset-syncs"],
      statefulSet: flags["concurrent-statefulset-syncs"],
      replicationController: flags["concurrent-rc-syncs"],
      job: flags["concurrent-job-syncs"],
      cronJob: flags["concurrent-cron-job-syncs"],
      ttlAfterFinished: flags["concurrent-ttl-after-finished-syncs"],
      horizontalPodAutoscaler: flags["concurrent-horizontal-pod-autoscaler-syncs"],
      endpoint: flags["concurrent-endpoint-syncs"],
      endpointSlice: flags["concurrent-service-endpoint-syncs"],
      namespace: flags["concurrent-namespace-syncs"],
      gc: flags["concurrent-gc-syncs"],
    },
    horizontalPodAutoscaler: {
      syncPeriod_ms: flags["horizontal-pod-autoscaler-sync-period"],
      downscaleStabilization_ms: flags["horizontal-pod-autoscaler-downscale-stabilization"],
      tolerance: flags["horizontal-pod-autoscaler-tolerance"],
      cpuInitializationPeriod_ms: flags["horizontal-pod-autoscaler-cpu-initialization-period"],
      initialReadinessDelay_ms: flags["horizontal-pod-autoscaler-initial-readiness-delay"],
    },
    allocateNodeCidrs: flags["allocate-node-cidrs"],
    clusterCidrs: families("cluster-cidr", flags["cluster-cidr"]),
    serviceCidrs: families("service-cluster-ip-range", flags["service-cluster-ip-range"]),
    ...(flags["load-balancer-addresses"] ? { loadBalancerAddresses: parseAddressRanges(flags["load-balancer-addresses"]) } : {}),
    nodeCidrMaskSizes: maskSizes(flags),
    nodeMonitorPeriod_ms: flags["node-monitor-period"],
    nodeMonitorGracePeriod_ms: flags["node-monitor-grace-period"],
    nodeStartupGracePeriod_ms: flags["node-startup-grace-period"],
    nodeEvictionRate: flags["node-eviction-rate"],
    secondaryNodeEvictionRate: flags["secondary-node-eviction-rate"],
    unhealthyZoneThreshold: flags["unhealthy-zone-threshold"],
    largeClusterSizeThreshold: flags["large-cluster-size-threshold"],
    terminatedPodGcThreshold: flags["terminated-pod-gc-threshold"],
    legacyTokenCleanUpPeriod_ms: positive(
      "legacy-service-account-token-clean-up-period",
      flags["legacy-service-account-token-clean-up-period"],
    ),
    ...(certPem && keyPem ? { clusterSigning: { certPem, keyPem, duration_ms: flags["cluster-signing-duration"] } } : {}),
    rootCaPem: file(flags["root-ca-file"]),
    serviceAccountKeyPem: file(flags["service-account-private-key-file"]),
  };
}

function positive(flag: string, value_ms: number): number {
  if (value_ms <= 0) throw new FlagError(`--${flag} must be longer than 0`);
  return value_ms;
}

/** @throws FlagError unless there is at most one range of each IP family */
function families(flag: string, cidrs: string[]): string[] {
  const wrong = cidrs.find((cidr) => !parseCidr(cidr));
  if (wrong !== undefined) throw new FlagError(`--${flag}: invalid CIDR address: ${wrong}`);
  if (new Set(cidrs.map(familyOf)).size < cidrs.length)
    throw new FlagError(`--${flag}: expected one CIDR, or one of each IP family, but got ${cidrs.join(",")}`);
  return cidrs;
}

/** @throws FlagError with upstream's message if the size for one IP family is given to a dual-stack cluster */
function maskSizes(flags: ManagerFlags): Record<IpFamily, number> {
  const all = flags["node-cidr-mask-size"];
  if (all && flags["cluster-cidr"].length > 1)
    throw new FlagError("usage of --node-cidr-mask-size is not allowed with dual-stack clusters");
  const { IPv4, IPv6 } = defaultConfig.nodeCidrMaskSizes;
  return { IPv4: all || flags["node-cidr-mask-size-ipv4"] || IPv4, IPv6: all || flags["node-cidr-mask-size-ipv6"] || IPv6 };
}
