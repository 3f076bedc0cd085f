import type { Gate, TrackedConnection } from "@flotilla/forwarding";
import { splitHostPort } from "@flotilla/forwarding/dial.ts";
import type { PolicyModel } from "./model.ts";

type Protocol = "TCP" | "UDP";
type Evaluator = (protocol: Protocol, client: string, backend: string) => boolean;

/**
 * Size of the decision cache. A Service may have thousands of endpoints, and each connection is
 * checked against all of them.
 */
const MAX_CACHE_SIZE = 50_000;

interface OpenConnection extends TrackedConnection {
  protocol: Protocol;
  client: () => string;
  backend: string;
}

/**
 * Enforces policies on the connections that kube-proxy relays, including those that are established
 * when the policies change.
 */
export class PolicyGate implements Gate {
  private evaluate: Evaluator | undefined;
  private readonly connections = new Set<OpenConnection>();

  get active(): boolean {
    return this.evaluate !== undefined;
  }

  allows(protocol: Protocol, client: string, backend: string): boolean {
    return this.evaluate?.(protocol, client, backend) ?? true;
  }

  opened(protocol: Protocol, client: () => string, backend: string): TrackedConnection {
    const connection: OpenConnection = {
      protocol,
      client,
      backend,
      abort() {},
      onClosed: () => this.connections.delete(connection),
    };
    this.connections.add(connection);
    return connection;
  }

  /** Applies new policies. Undefined allows everything. */
  setEvaluator(evaluate: Evaluator | undefined): void {
    this.evaluate = evaluate;
    if (!evaluate) return;
    for (const connection of this.connections) {
      if (!evaluate(connection.protocol, connection.client(), connection.backend)) {
        connection.abort();
      }
    }
  }
}

/**
 * Evaluates connections against the model. A client's egress rules are checked only on its own
 * node. Connections from a node are always allowed.
 * @param isNode whether an address belongs to this node or another one
 */
export function createEvaluator(
  model: PolicyModel,
  node: string,
  isNode: (address: string) => boolean,
): Evaluator {
  const evaluate: Evaluator = (protocol, client, backend) => {
    if (isNode(client)) return true;
    const { host, port } = splitHostPort(backend);
    const connection = { client, server: host, protocol, port };
    const isLocalClient = model.podAt(client)?.node === node;
    return (
      (!isLocalClient || model.allows("egress", connection)) && model.allows("ingress", connection)
    );
  };
  const cache = new Map<string, boolean>();
  return (protocol, client, backend) => {
    const key = `${protocol} ${client} ${backend}`;
    let allowed = cache.get(key);
    if (allowed === undefined) {
      allowed = evaluate(protocol, client, backend);
      if (cache.size >= MAX_CACHE_SIZE) cache.clear();
      cache.set(key, allowed);
    }
    return allowed;
  };
}
