import type { Network, NodeSpec } from "@flotilla/cluster-spec";

/**
 * How a process joins a node's PID namespace. A "member" is the child of a shell that reports its exit, as a supervised process must be.
 * An "exec" process is the child of nsenter(1).
 */
export type PidNamespaceMode = "member" | "exec";

/** The namespaces in which nodes run. */
export interface NodeNamespaces {
  /** Returns the command prefix that runs a process on a node. Without a view, it only joins the network and UTS namespaces. */
  enter(node: NodeSpec, view?: PidNamespaceMode): string[];
  /** Sets a node's link to the bridge up or down. While it is down, nothing that the node sends arrives, and nothing responds for it. */
  setLink(node: NodeSpec, state: "up" | "down"): Promise<void>;
  /** Identifies a node's network namespace by the link target of /proc/PID/ns/net; undefined if the node has none. */
  network(node: NodeSpec): string | undefined;
  /** Returns the file of a node's PID namespace, creating it if needed. Undefined if the node shares this process's namespace. */
  processes(node: NodeSpec): string | undefined;
}

export interface BridgePort {
  /** The file of the network namespace. */
  network: string;
  device: string;
}

/** Manages the namespaces of all nodes, and the network between them. */
export interface Driver extends NodeNamespaces {
  /** Creates the namespaces of new nodes. Idempotent. */
  ensure(nodes: readonly NodeSpec[], network: Network): Promise<void>;
  /** The address at which nodes and pods reach the host. */
  hostAddress(network: Network): string;
  /** Returns user-facing messages about what containers can't do on these nodes. */
  limits(): string[];
  /**
   * Routes external traffic for Services and pods through this node: its kube-proxy serves the cluster IPs, and it has routes to all pods.
   * The host uses both, and flotillad queries the cluster DNS.
   */
  routeThrough(node: NodeSpec, network: Network): Promise<void>;
  /** Without a node, the process runs in the outer namespace, which has the node bridge. */
  enter(node: NodeSpec | undefined, view?: PidNamespaceMode): string[];
  /**
   * Returns the file of a node's network namespace, as seen by processes started with `enter`. Without a node, returns the outer namespace.
   */
  networkFile(node: NodeSpec | undefined): string;
  /** Returns the bridge side of the node's veth pair. */
  bridgePort(node: NodeSpec): BridgePort;
  /** Removes a node's namespaces. Its directory is kept. */
  remove(node: NodeSpec): Promise<void>;
  /** Removes all namespaces and the node network. The nodes' directories are kept. */
  destroy(): Promise<void>;
}
