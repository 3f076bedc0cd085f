import { digest } from "../nft/ruleset.ts";
import { formatGrant, type Grant, Grants } from "./grants.ts";
import type { PolicyInputs } from "./inputs.ts";
import { PolicyModel } from "./model.ts";
import type { Direction } from "./policy.ts";
import { compileServices, type ServiceAddress, type ServiceFilter } from "./services.ts";

/**
 * The policies as one node enforces them, for its own pods. Chains of grants have names, because
 * many pods share them.
 */
export interface Compiled {
  grants: Grants;
  chains: Map<string, readonly Grant[]>;
  /** The chain for each address of an isolated pod on this node. */
  ingress: Map<string, string>;
  egress: Map<string, string>;
  services: ServiceFilter;
  /**
   * The node IPs. Connections from them are allowed, since that node's kube-proxy has already
   * checked them.
   */
  nodes: readonly string[];
}

export interface NodeContext {
  node: string;
  nodes: readonly string[];
  /** What kube-proxy serves on this node. */
  services: readonly ServiceAddress[];
}

/** Computes what the kernel has to check on one node. This function is pure. */
export function compile(inputs: PolicyInputs, context: NodeContext): Compiled {
  const model = new PolicyModel(inputs);
  const grants = new Grants(model, inputs.pods);
  const chains = new Map<string, readonly Grant[]>();
  const local = inputs.pods.filter((pod) => pod.node === context.node);

  const buildChains = (direction: Direction): Map<string, string> => {
    const found = new Map<string, string>();
    for (const pod of local) {
      const allowed = grants.of(pod, direction);
      if (!allowed) continue;
      const name = `${direction}_${digest(allowed.map(formatGrant).join("\n"))}`;
      chains.set(name, allowed);
      for (const ip of pod.ips) found.set(ip, name);
    }
    return found;
  };

  const ingress = buildChains("ingress");
  const egress = buildChains("egress");
  const services = compileServices(context.services, {
    model,
    grants,
    node: context.node,
    egress,
    chains,
  });
  return { grants, chains, ingress, egress, services, nodes: context.nodes };
}

/**
 * Returns whether the node's rules allow a connection between pods, as the kernel decides it from
 * them. Tests compare this with the model.
 */
export function rulesAllow(
  compiled: Compiled,
  direction: Direction,
  connection: Parameters<PolicyModel["allows"]>[1],
): boolean {
  const [subject, other] =
    direction === "ingress"
      ? [connection.server, connection.client]
      : [connection.client, connection.server];
  const chain = compiled[direction].get(subject);
  // A pod's connections to itself never leave it.
  if (chain === undefined || subject === other) return true;
  const server = { ip: connection.server, protocol: connection.protocol, port: connection.port };
  return (
    compiled.chains.get(chain)?.some((grant) => compiled.grants.covers(grant, other, server)) ===
    true
  );
}
