/**
 * A distribution provides etcd, the control plane and kube-proxy: Flotilla's own, or a release of
 * upstream's. It may also provide kubeadm and the kubelet. Everything else is always Flotilla's.
 * This file has all differences between the two. Other code asks for a binary, a flag or a
 * capability.
 */
import { FLOTILLA_VERSION, GIT_VERSION, KUBERNETES_VERSION } from "@flotilla/base";
import { type FlagValues, withFlags } from "./flags.ts";

/** The components that a distribution provides, in the order in which kubeadm upgrades them. */
export const DISTRIBUTED_COMPONENTS = [
  "etcd",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kube-proxy",
] as const;

/** What a release from a directory may have in addition. No image contains them. */
export const NODE_PROGRAMS = ["kubeadm", "kubelet"] as const;

/** Upstream's binaries, installed in a cluster's state directory. */
export interface Release {
  /** The version of Kubernetes, such as "1.34.3". */
  version: string;
  etcdVersion: string;
  directory: string;
  /** The program in `directory` that can restore a snapshot with a higher revision, if any. */
  restoreTool?: string;
  /** Whether the nodes run its kubeadm and kubelet. */
  hasNodePrograms?: true;
}

export interface UpstreamSpec {
  /** The values of `--upstream` and `flotilla upgrade` that have led here, the oldest first. */
  sources: string[];
  release: Release;
  /**
   * The upgrade in progress, if any. `instances` has the instances that were upgraded, such as
   * "etcd@cp1". Their releases differ if the upgrade was resumed with another one.
   */
  upgrade?: { release: Release; instances: Record<string, Release> };
}

export interface Binary {
  path: string;
  version: string;
}

export interface Distribution {
  /** Names the components and their versions, for `flotilla status` and reports. */
  readonly description: string;
  /** The version of Kubernetes, such as "v1.34.3". */
  readonly gitVersion: string;
  readonly capabilities: Capabilities;
  /** The releases that are in use: none for Flotilla's bundles, and more during an upgrade. */
  readonly releases: readonly Release[];
  /** Returns undefined if a bundle of Flotilla runs this component. */
  findBinary(component: string, node?: string): Binary | undefined;
  /** Returns a program's path on the host, or undefined if it is Flotilla's. */
  findNodeProgram(name: (typeof NODE_PROGRAMS)[number], node?: string): string | undefined;
  /** Returns whether the components have a flag that Flotilla's have. */
  hasFlag(name: string): boolean;
  /** Converts the arguments for Flotilla's component, each of the form --name=value. */
  adaptArgs(component: string, args: readonly string[]): string[];
}

interface Capabilities {
  /**
   * Whether Flotilla's code writes the components' manifests and the addons, and so knows their
   * settings. Otherwise upstream's kubeadm does.
   */
  ownManifests: boolean;
  /**
   * Whether the kubelet sets up the pod network, gives claims a file system of their size, and
   * injects disk faults. Otherwise an addon does the first.
   */
  ownKubelet: boolean;
  /** Whether the API server serves flotilla.api.v1. Otherwise its clients use REST. */
  grpcApi: boolean;
  /** Whether etcd injects faults into its disk, and records its elections. */
  etcdExtensions: boolean;
  /**
   * Whether the components provision volumes and load balancers, enforce NetworkPolicies and serve
   * resource metrics. Otherwise addons do.
   */
  builtInAddons: boolean;
  /**
   * Whether a kubelet may register its node with a role. Otherwise flotillad adds it, as kubeadm
   * does.
   */
  registersRoles: boolean;
  /** Snapshots can be exported and cloned. */
  exports: boolean;
  /** Whether kube-proxy has a userspace mode, which is its default. */
  userspaceProxy: boolean;
  /**
   * Whether kube-proxy combines a configuration file with flags. Upstream's then ignores the flags.
   */
  proxyConfigFile: boolean;
}

const FLOTILLA: Distribution = {
  description: `Flotilla ${FLOTILLA_VERSION} (Kubernetes API ${KUBERNETES_VERSION.slice(1)})`,
  gitVersion: GIT_VERSION,
  capabilities: {
    ownManifests: true,
    ownKubelet: true,
    grpcApi: true,
    etcdExtensions: true,
    builtInAddons: true,
    registersRoles: true,
    exports: true,
    userspaceProxy: true,
    proxyConfigFile: true,
  },
  releases: [],
  findBinary: () => undefined,
  findNodeProgram: () => undefined,
  hasFlag: () => true,
  adaptArgs: (_component, args) => [...args],
};

/** The flags that a cluster may set, and that upstream's components don't have. */
const OWN_FLAGS = new Set([
  "api-failover",
  "endpoint-lease-ttl",
  "endpoint-retry",
  "etcd-failover",
  "experimental-early-election",
  "experimental-fault-injection",
  "experimental-proposal-retry",
  "grpc-port",
  "leader-elect-release-on-cancel",
  "load-balancer-addresses",
  "min-sync-period",
]);

/** The flags that a cluster may set, and that upstream's kubelet doesn't have. */
const OWN_KUBELET_FLAGS = new Set([
  "cluster-starting-file",
  "cni-conf-dir",
  "faultfs",
  "max-container-restart-period",
  "mount-subpaths",
  "node-cgroup",
  "node-lease-duration-seconds",
  "parallel-starts-dir",
  "pod-routes",
  "secrets-in-memory",
  "static-pod-runtime-handler",
]);

const UPSTREAM_FLAGS: Record<string, FlagValues> = {
  "kube-apiserver": {
    "kubelet-preferred-address-types": "InternalIP,ExternalIP,Hostname",
    // Snapshots read pods and volumes from etcd.
    "storage-media-type": "application/json",
  },
  // Otherwise it exits until it is allowed to read this CA from a ConfigMap.
  "kube-controller-manager": {
    "requestheader-client-ca-file": "/etc/kubernetes/pki/front-proxy-ca.crt",
  },
  "kube-proxy": {
    // The size of the conntrack table is a setting of the whole host.
    "conntrack-max-per-core": "0",
    "proxy-mode": "nftables",
  },
};

/** Returns a component's binary in a release, or undefined if releases don't have it. */
export function findInRelease(release: Release, component: string): Binary | undefined {
  if (!DISTRIBUTED_COMPONENTS.some((name) => name === component)) return undefined;
  const version = component === "etcd" ? release.etcdVersion : release.version;
  return { path: `${release.directory}/${component}`, version };
}

/** Names an instance in `UpstreamSpec.upgrade`. kube-proxy has one DaemonSet for all nodes. */
export const formatInstance = (component: string, node?: string): string =>
  node ? `${component}@${node}` : component;

export const describeRelease = ({ version, etcdVersion }: Release): string =>
  `Kubernetes ${version} and etcd ${etcdVersion}`;

/**
 * Expands --default-audit into upstream's audit flags. Upstream's API server has no defaults that
 * yield to a user's audit flags.
 */
function expandDefaultAudit(arg: string): string[] {
  const [, settings] = /^--default-audit=(.*)/.exec(arg) ?? [];
  return settings?.split(",").map((pair) => `--audit-${pair}`) ?? [arg];
}

function createUpstream({ release, upgrade }: UpstreamSpec, isBlank: boolean): Distribution {
  const ownKubelet = !isBlank && !release.hasNodePrograms;
  const hasFlag = (name: string) =>
    !OWN_FLAGS.has(name) && (ownKubelet || !OWN_KUBELET_FLAGS.has(name));
  const findRelease = (component: string, node?: string) =>
    upgrade?.instances[formatInstance(component, node)] ?? release;
  const kubelets = ownKubelet
    ? `the kubelets of Flotilla ${FLOTILLA_VERSION}`
    : "upstream's kubelets";
  const progress = upgrade ? `, partly upgraded to ${describeRelease(upgrade.release)}` : "";

  return {
    description: isBlank
      ? `upstream's, as kubeadm has set them up; the nodes came with ${describeRelease(release)}`
      : `upstream ${describeRelease(release)}${progress}, with ${kubelets}`,
    gitVersion: `v${release.version}`,
    capabilities: {
      ownManifests: !isBlank,
      ownKubelet,
      grpcApi: false,
      etcdExtensions: false,
      builtInAddons: false,
      registersRoles: false,
      exports: false,
      userspaceProxy: false,
      proxyConfigFile: false,
    },
    releases: upgrade ? [release, ...Object.values(upgrade.instances), upgrade.release] : [release],
    findBinary: (component, node) => findInRelease(findRelease(component, node), component),
    findNodeProgram: (name, node) =>
      ownKubelet ? undefined : `${findRelease("kubelet", node).directory}/${name}`,
    hasFlag,
    adaptArgs(component, args) {
      const isKnown = (name: string) =>
        hasFlag(name) && !(component === "kube-proxy" && name === "service-cluster-ip-range");
      const known = args
        .flatMap(expandDefaultAudit)
        .filter((arg) => isKnown(arg.slice(2, arg.indexOf("="))));
      return withFlags(known, UPSTREAM_FLAGS[component]);
    },
  };
}

/** The part of a cluster's spec that selects its distribution. */
export interface DistributionSpec {
  /**
   * The upstream release that the cluster runs. Undefined if the cluster runs Flotilla's
   * components.
   */
  upstream?: UpstreamSpec;
  blank?: object;
}

export const getDistribution = ({ upstream, blank }: DistributionSpec): Distribution =>
  upstream ? createUpstream(upstream, blank !== undefined) : FLOTILLA;
