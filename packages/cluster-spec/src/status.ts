import type { ClusterSpec, NodeSpec, Role } from "./spec.ts";

/** What flotillad has observed about a cluster and its host. No user can set it. */
export interface ClusterStatus {
  /**
   * Whether each node has a disk of its own, or only a directory on the host's. With "volumes", it
   * has a directory, but each claim is a disk image, as with "disk". This is decided when the
   * cluster is created.
   */
  nodeStorage?: { kind: "disk" } | { kind: "volumes" | "directory"; reason: string };
  /** The Docker daemon's data directory, which has the logs of its containers. */
  dockerRootDir?: string;
  /** Why Docker's containers run outside the cgroups of their nodes, if they do. */
  dockerCgroupProblem?: string;
  /** Identifies the CA that `kubeadm init` has created. Undefined until it has run. */
  caHash?: string;
  /** What kubeadm has made of each blank node, by its name. A node without an entry is "blank". */
  memberships?: Record<string, Membership>;
}

/** A cluster as flotillad stores it, in `<state>/cluster.json` and in snapshots. */
export interface ClusterRecord {
  spec: ClusterSpec;
  status: ClusterStatus;
}

/**
 * What kubeadm has made of a blank node. "other-cluster" results from a second `kubeadm init`:
 * Flotilla only follows the first cluster.
 */
export type Membership = Role | "blank" | "other-cluster";

/** The part of a `ClusterRecord` that determines the roles of its nodes. */
interface Roles {
  spec: Pick<ClusterSpec, "nodes" | "blank">;
  status: ClusterStatus;
}

/** Returns a node's current role. On blank nodes, the user chooses it with kubeadm. */
export function getRole({ spec, status }: Roles, { name, role }: NodeSpec): Membership {
  if (!spec.blank) return role;

  const { memberships = {} } = status;
  return Object.hasOwn(memberships, name) ? memberships[name]! : "blank";
}

export const listControlPlanes = (cluster: Roles): NodeSpec[] =>
  cluster.spec.nodes.filter((node) => getRole(cluster, node) === "control-plane");

export const isMember = (role: Membership): role is Role =>
  role === "control-plane" || role === "worker";

/**
 * Returns whether there is no API yet, or any longer, because the nodes wait for `kubeadm init`.
 */
export const awaitsInit = (cluster: Roles): boolean => listControlPlanes(cluster).length === 0;
