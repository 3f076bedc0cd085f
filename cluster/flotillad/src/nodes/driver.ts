import type { Network, NodeSpec } from "@flotilla/cluster-spec";
import type { Link } from "@flotilla/node-agent";
import type { NodeConfig } from "@flotilla/rpc/node";

export interface DriverCapabilities {
  /**
   * Whether flotillad creates, sizes, starts and removes the sandboxes and their agents. Otherwise
   * a container engine does, on its user's commands.
   */
  managesNodes: boolean;
  /**
   * Whether flotillad and the agents see the same files, mounts and cgroups. Otherwise they only
   * share the cluster's state directory.
   */
  sharesFileSystem: boolean;
  /**
   * Whether flotillad is in the host's network, so it sees the host's routes and can choose any
   * free port. Otherwise it is on the gateway, of which a container engine publishes fixed ports.
   */
  usesHostNetwork: boolean;
}

/**
 * Provides the sandboxes in which the nodes' agents run, and the network between them. The gateway
 * is the host on that network which has the relay. Everything that happens on a node is up to its
 * agent.
 */
export interface Driver {
  readonly capabilities: DriverCapabilities;
  /** Creates the gateway and the sandboxes of new nodes. Idempotent. */
  ensure(nodes: readonly NodeSpec[], network: Network): Promise<void>;
  /** Returns user-facing messages about what containers can't do on these nodes. */
  limits(): string[];
  /**
   * Routes external traffic for Services and pods through this node: its kube-proxy serves the
   * cluster IPs, and it has routes to all pods. The host uses both, and flotillad queries the
   * cluster DNS.
   */
  routeThrough(node: NodeSpec, network: Network): Promise<void>;
  /** Returns the command prefix that runs a process on the gateway. */
  enterGateway(): string[];
  /** Returns the gateway's interface, or undefined while it is disconnected. */
  gatewayLink(): Promise<Link | undefined>;
  /**
   * Returns the command prefix with which flotillad starts a node's agent. It is missing if the
   * container engine does that.
   */
  readonly enterNode?: (node: NodeSpec) => string[];
  /**
   * Gives an agent that flotillad has started access to the cluster's cgroups. It must not have
   * started any processes yet.
   */
  delegateCgroups?(pid: number): Promise<void>;
  /** Describes a node's sandbox to its agent. */
  sandbox(node: NodeSpec, network: Network): NodeConfig["sandbox"];
  /** Removes a node's sandbox. Its directory is kept. */
  remove(node: NodeSpec): Promise<void>;
  /** Removes all sandboxes and the node network. The nodes' directories are kept. */
  destroy(): Promise<void>;
}
