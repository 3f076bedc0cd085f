/**
 * An address and port to listen on, with the backends ("ip:port", sorted) that get the connections.
 */
export interface Rule {
  /** Unique key, such as "TCP 10.96.0.1:443". Each key has one socket. */
  key: string;
  protocol: "TCP" | "UDP";
  address: string;
  port: number;
  /** The service's port as "namespace/name:port", for logs. */
  service: string;
  backends: readonly string[];
  /**
   * All serving endpoints of a UDP port. They keep their existing flows, even if they get no new
   * ones.
   */
  serving?: readonly string[];
  /** Overrides the backends for in-cluster clients. */
  internal?: InternalTraffic;
  /** Session affinity timeout. Only set for `sessionAffinity: ClientIP`. */
  affinityMs?: number;
  /** Allowed source CIDRs. Undefined allows all clients. */
  sources?: readonly string[];
  /**
   * CIDRs of the clients whose source IP is preserved. For other clients, endpoints see the node's
   * address.
   */
  preserveSource?: readonly string[];
}

/** The in-cluster clients and their backends. */
export interface InternalTraffic {
  /** Source CIDRs. */
  clients: readonly string[];
  backends: readonly string[];
}

/** Returns a rule's backends for both in-cluster and external clients. */
export const allBackends = ({
  backends,
  internal,
}: Pick<Rule, "backends" | "internal">): readonly string[] =>
  internal ? [...new Set([...backends, ...internal.backends])].sort() : backends;
