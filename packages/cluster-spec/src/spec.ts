import { type HollowPool, listHollowNodes } from "@flotilla/api/hollow.ts";
import { isWithin } from "@flotilla/base";
import type { TracingSettings } from "@flotilla/tracing/settings.ts";
import type { DistributionSpec } from "./distribution.ts";
import { type Failover, failoverFlags } from "./failover.ts";
import type { ComponentFlags } from "./flags.ts";
import { addressIn, DEFAULT_NETWORK, getNodeAddresses, type Network } from "./network.ts";
import { NODE_PATHS } from "./node-paths.ts";
import type { ClusterDocument } from "./schema.ts";

/** The container runtimes that a cluster can have. */
export type Runtime = NonNullable<ClusterDocument["runtime"]>;

/** The fields of the document that `buildSpec` converts, for example into nodes with addresses. */
export const RESOLVED_FIELDS = [
  "blank",
  "cloud",
  "controlPlanes",
  "featureGates",
  "flags",
  "hollowNodePools",
  "hollowNodes",
  "name",
  "networking",
  "nodes",
  "registry",
  "upstream",
  "workers",
] as const;

/** The fields that a spec takes from the document as they are, which includes any new one. */
export type Settings = Omit<ClusterDocument, (typeof RESOLVED_FIELDS)[number]>;

/**
 * A cluster's document (see schema.ts) with its defaults, addresses and CIDRs filled in. The first
 * `flotilla up` creates it, later ones may change it, and it is stored in `<state>/cluster.json`.
 */
export interface ClusterSpec extends Settings, DistributionSpec {
  name: string;
  /** The real nodes: control plane nodes first, then workers in the order in which they joined. */
  nodes: NodeSpec[];
  /** The pools of hollow nodes. Their nodes are not in `nodes`. */
  hollowPools?: HollowPool[];
  /**
   * The runtime for pods without a RuntimeClass. Control plane components always run as plain
   * processes.
   */
  runtime: Runtime;
  /** The failover mode. "fast" turns on the shortcuts in `failover.ts`. */
  failover: Failover;
  /** Where the control plane and the kubelets send their spans. Undefined if tracing is off. */
  tracing?: TracingSettings;
  /** The port on 127.0.0.1 at which the host connects to the API servers. */
  apiPort: number;
  /** Port of the Service proxy on 127.0.0.1. Undefined until a free one is found. */
  servicesPort?: number;
  /** Port of the cluster's image registry on 127.0.0.1. Undefined if it has none. */
  registryPort?: number;
  /** The address at which nodes reach the API servers' load balancer. */
  loadBalancer: string;
  /** The address of the host's Docker engine. It only matters if `usesHostDocker`. */
  dockerEndpoint: string;
  /** Set if the runtime is Docker, and each node has an engine of its own, as under Compose. */
  dockerInNodes?: true;
  network: Network;
  /**
   * The user's flags for components. They take precedence over the flags that the cluster itself
   * sets.
   */
  flags: ComponentFlags;
  /**
   * Set for the clone of an untrusted file. Its kubelets and runtimes then keep pods away from the
   * host. It never changes.
   */
  deniesHostAccess?: true;
  /** The simulated cloud whose instances are the nodes, if any. */
  cloud?: CloudSpec;
  /** Set if a user installs the pod network. Until then, nodes are NotReady. */
  disableDefaultCNI?: true;
  /** Set if the nodes start without a cluster, and users run kubeadm on them. It never changes. */
  blank?: {
    /**
     * Stable address (host:port) of the control plane. Only the spec that kubeadm builds has it.
     */
    controlPlaneEndpoint?: string;
  };
  /**
   * Set for a multi-host cluster, whose nodes were set up by `flotilla init` or `flotilla join`.
   */
  multiHost?: {
    /**
     * Stable address (host:port) of the control plane. If empty, no other control plane node can
     * join.
     */
    controlPlaneEndpoint: string;
    /** Whether packets between the pods of different hosts are encrypted. */
    encryptPodNetwork?: boolean;
  };
}

export type Isolation = NonNullable<ClusterDocument["isolation"]>;

export interface CloudSpec {
  region: string;
  zones: string[];
  /** Node groups for the autoscaler, in the format of the cloud's flag: "pool=0:5:small". */
  nodeGroups: string[];
}

export type Role = "control-plane" | "worker";

export interface NodeSpec {
  name: string;
  /** What the node was created as. `getRole` returns what it is. */
  role: Role;
  /**
   * The node's IPv4 address in the node subnet. `getNodeAddresses` returns the Node's addresses.
   */
  address: string;
  /** Labels that the kubelet registers its node with, in addition to the label for the role. */
  labels?: Record<string, string>;
  /** Taints of the form key=value:Effect, which replace the role's default taints. */
  taints?: string[];
  /** Host files and directories, keyed by the path at which pods on this node see them. */
  mounts?: Record<string, string>;
  /** The keys of `mounts` that pods can only read. */
  readOnlyMounts?: string[];
  ports?: PortMapping[];
  /**
   * The node's own resources. They take precedence over `ClusterSpec.nodeResources`. `getResources`
   * combines both.
   */
  resources?: NodeResources;
  /**
   * Set if the cloud created this node. Only the cloud removes it, and `flotilla up --workers`
   * doesn't count it.
   */
  cloudManaged?: true;
  /** Flags for this node's kubelet only. They take precedence over `ClusterSpec.flags.kubelet`. */
  kubeletFlags?: Record<string, string>;
}

/**
 * The size of a node, in Kubernetes quantities. Without one of these, the node may use as much as
 * the host has.
 */
export type NodeResources = NonNullable<ClusterDocument["nodeResources"]>;

/** Forwards a host port to a port on a node. */
export interface PortMapping {
  hostPort: number;
  listenAddress: string;
  targetPort: number;
  /** Defaults to TCP. */
  protocol?: "TCP" | "UDP";
}

export class SpecError extends Error {
  override name = "SpecError";
}

export const MAX_CONTROL_PLANES = 7;
/** The maximum number of workers. Workers have the addresses .21 to .199 of the node subnet. */
export const MAX_WORKERS = 179;
/**
 * The maximum number of hollow nodes, which is what one pod subnet has room for. Upstream supports
 * 5,000 nodes.
 */
export const MAX_HOLLOW_NODES = 8192;
export const MAX_NODE_PORTS = 100;
/**
 * The maximum rate of node lease renewals. Beyond this, lease renewals alone would overload the
 * control plane.
 */
const MAX_RENEWALS_PER_SECOND = 1000;

/**
 * Validates a complete spec.
 * @throws SpecError that names the invalid flag and its allowed values
 */
export function validateSpec(spec: ClusterSpec): void {
  if (!/^[a-z0-9]([-a-z0-9]{0,30}[a-z0-9])?$/.test(spec.name)) {
    throw new SpecError(
      `--name "${spec.name}": use up to 32 lower-case letters, digits and "-", beginning and ending with a letter or digit`,
    );
  }
  checkCounts(listCreatedAs(spec, "control-plane").length, listCreatedAs(spec, "worker").length);
  checkHollowNodes(spec);
  if (spec.blank) checkBlankMounts(spec);
}

/**
 * Rejects mounts that conflict with the directories that `kubeadm reset` empties. Besides,
 * flotillad can't read a node's certificates through a mount.
 */
function checkBlankMounts({ nodes }: ClusterSpec): void {
  const { pki, manifests, kubelet, etcdData } = NODE_PATHS;

  for (const { name, mounts = {}, readOnlyMounts = [] } of nodes) {
    for (const path of Object.keys(mounts)) {
      const conflict = [pki, manifests, kubelet, etcdData].find(
        (directory) =>
          isWithin(directory, path) ||
          (isWithin(path, directory) && !readOnlyMounts.includes(path)),
      );
      if (!conflict) continue;
      throw new SpecError(
        `extraMounts of ${name}: 'kubeadm reset' empties ${conflict}, so ${path} can't be mounted on a blank node. Mount it elsewhere, and copy the files`,
      );
    }
  }
}

function checkHollowNodes(spec: ClusterSpec): void {
  const count = getHollowCount(spec);
  if (count === 0) return;
  if (!(count > 0 && count <= MAX_HOLLOW_NODES)) {
    throw new SpecError(`${count} hollow nodes: use 0 to ${MAX_HOLLOW_NODES} in all pools`);
  }

  const renewalSeconds = nodeLeaseDurationSeconds(spec) / 4;
  if (count / renewalSeconds > MAX_RENEWALS_PER_SECOND) {
    const limit = Math.floor(MAX_RENEWALS_PER_SECOND * renewalSeconds);
    throw new SpecError(
      `${count} hollow nodes can't renew their leases every ${renewalSeconds} s; use at most ${limit}, or the default failover`,
    );
  }

  const real = new Set(spec.nodes.map(({ name }) => name));
  const same = spec.hollowPools?.flatMap(listHollowNodes).find(({ name }) => real.has(name));
  if (same) {
    throw new SpecError(
      `the node ${same.name} has the name of a node in the pool "${same.pool.name}"; rename one of them`,
    );
  }
}

/**
 * Validates the numbers of control plane nodes and workers.
 * @throws SpecError
 */
export function checkCounts(controlPlanes: number, workers: number): void {
  if (!Number.isInteger(controlPlanes) || controlPlanes < 1 || controlPlanes > MAX_CONTROL_PLANES) {
    throw new SpecError(
      `--control-planes ${controlPlanes}: use 1 to ${MAX_CONTROL_PLANES}; an odd number is best for quorum`,
    );
  }
  if (!Number.isInteger(workers) || workers < 0 || workers > MAX_WORKERS) {
    throw new SpecError(`--workers ${workers}: use 0 to ${MAX_WORKERS}`);
  }
}

export const DNS_DOMAIN = "cluster.local";

export const apiServiceAddress = (spec: ClusterSpec): string =>
  addressIn(spec.network.serviceSubnet, 1);
export const dnsAddress = (spec: ClusterSpec): string => addressIn(spec.network.serviceSubnet, 10);

/** Returns the node's primary InternalIP. */
export const nodeAddress = (spec: ClusterSpec, node: NodeSpec): string =>
  getNodeAddresses(spec.network, node.address)[0]!;

const FIRST: Record<Role, { prefix: string; octet: number }> = {
  "control-plane": { prefix: "cp", octet: 11 },
  worker: { prefix: "worker", octet: 21 },
};

/**
 * Adds a node with the first free name, unless `more` has one. A worker gets the address that
 * belongs to its number, such as .23 for worker3, so that it matches older snapshots in whatever
 * order workers come back. Otherwise, a node gets the first free address in the others' subnet.
 */
export function withNode(
  nodes: readonly NodeSpec[],
  role: Role,
  more: Partial<NodeSpec> = {},
): NodeSpec[] {
  const { prefix, octet } = FIRST[role];
  const subnet = getSubnetPrefix(
    nodes.find(({ address }) => address)?.address ?? DEFAULT_NETWORK.nodeSubnet,
  );
  const taken = new Set(nodes.flatMap((node) => [node.name, node.address]));
  const free = (make: (n: number) => string, first: number): string => {
    let n = first;
    while (taken.has(make(n))) n++;
    return make(n);
  };
  const name = more.name ?? free((n) => `${prefix}${n}`, 1);
  const number = Number(new RegExp(`^${prefix}([1-9]\\d*)$`).exec(name)?.[1] ?? 1);
  const preferred = `${subnet}${octet + number - 1}`;
  const isAvailable = role === "worker" && number <= MAX_WORKERS && !taken.has(preferred);
  const address = isAvailable ? preferred : free((n) => `${subnet}${n}`, octet);
  return [...nodes, { ...more, name, role, address }];
}

/** Returns the prefix of a /24: "172.30.0." */
const getSubnetPrefix = (address: string): string => address.slice(0, address.lastIndexOf(".") + 1);

/** Moves nodes to another subnet, keeping the last octet of their addresses. */
export const inSubnet = (nodes: readonly NodeSpec[], subnet: string): NodeSpec[] =>
  nodes.map((node) => ({
    ...node,
    address: getSubnetPrefix(subnet) + node.address.slice(getSubnetPrefix(node.address).length),
  }));

/**
 * Returns nodes with default settings, named cp1, cp2 … and worker1, worker2 …
 * @throws SpecError
 */
export function defaultNodes(controlPlanes: number, workers: number): NodeSpec[] {
  checkCounts(controlPlanes, workers);
  const roles: Role[] = [
    ...Array<Role>(controlPlanes).fill("control-plane"),
    ...Array<Role>(workers).fill("worker"),
  ];
  return roles.reduce<NodeSpec[]>((nodes, role) => withNode(nodes, role), []);
}

export const listNodes = (spec: ClusterSpec): NodeSpec[] => spec.nodes;
export const listCreatedAs = (spec: Pick<ClusterSpec, "nodes">, role: Role): NodeSpec[] =>
  spec.nodes.filter((node) => node.role === role);

export const getHollowCount = ({ hollowPools = [] }: Pick<ClusterSpec, "hollowPools">): number =>
  hollowPools.reduce((sum, { count }) => sum + count, 0);
/**
 * Returns the duration of a node's lease. Hollow nodes need the same duration as the kubelets,
 * because the node lifecycle controller expects it.
 */
export const nodeLeaseDurationSeconds = (spec: ClusterSpec): number =>
  Number(
    { ...failoverFlags(spec, "kubelet"), ...spec.flags.kubelet }["node-lease-duration-seconds"] ??
      40,
  );
/** Returns the number of all nodes, real and hollow. */
export const getNodeCount = (spec: Pick<ClusterSpec, "nodes" | "hollowPools">): number =>
  spec.nodes.length + getHollowCount(spec);

/** Summarizes the nodes: "3 control plane nodes and 1 worker (process runtime)". */
export function describeSpec(spec: ClusterSpec): string {
  const count = (n: number, what: string) => `${n} ${what}${n === 1 ? "" : "s"}`;
  if (spec.blank) {
    return `${count(spec.nodes.length, "node")} for kubeadm (${spec.runtime} runtime)`;
  }

  const planes = listCreatedAs(spec, "control-plane").length;
  const workers = spec.nodes.length - planes;
  return `${count(planes, "control plane node")} and ${count(workers, "worker")} (${spec.runtime} runtime)`;
}

/** Returns whether the pods of all nodes are containers of one Docker engine, outside the nodes. */
export const usesHostDocker = (spec: Pick<ClusterSpec, "runtime" | "dockerInNodes">): boolean =>
  spec.runtime === "docker" && !spec.dockerInNodes;
