/** An address and port to listen on, with the backends ("ip:port", sorted) that get the connections. */
export interface Rule {
  /** Unique key, such as "TCP 10.96.0.1:443". Each key has one socket. */
  key: string;
  protocol: "TCP" | "UDP";
  address: string;
  port: number;
  /** The service's port as "namespace/name:port", for logs. */
  service: string;
  backends: readonly string[];
  /** All endpoints of a UDP port that still answer. They keep their clients, even if they get no new ones. */
  serving?: readonly string[];
  /** Clients that get other backends than all others. */
  inside?: Insiders;
  /** How long a client stays with its endpoint. Only set for the session affinity ClientIP. */
  affinity_ms?: number;
  /** The ranges (CIDR) whose clients may connect. If it is undefined, all may. */
  sources?: readonly string[];
  /** The ranges (CIDR) of clients whose own address the endpoints see. For others they see this machine's address. */
  visible?: readonly string[];
}

/** The clients inside of the cluster, and the backends that they get. */
export interface Insiders {
  /** The ranges (CIDR) of their addresses. */
  clients: readonly string[];
  backends: readonly string[];
}

/** Returns all backends of a rule, whoever gets them. */
export const allBackends = ({ backends, inside }: Pick<Rule, "backends" | "inside">): readonly string[] =>
  inside ? [...new Set([...backends, ...inside.backends])].sort() : backends;
