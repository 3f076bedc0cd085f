import type { Clock } from "@flotilla/base";
import { findFaultNode } from "@flotilla/faults";
import type { Fault } from "@flotilla/rpc/control";
import type { NodeFault } from "@flotilla/rpc/node";
import { UsageError } from "../errors.ts";
import type { InjectedFault } from "../faults/injected.ts";
import { type AgentCluster, requireNode } from "./agent-node.ts";
import { agentHost, DistributedFault } from "./distributed-fault.ts";
import { networkFault } from "./network-fault.ts";
import { tlsFiles } from "./tls-files.ts";

/** The fault that is being prepared, and its cluster. */
export interface Preparation {
  cluster: AgentCluster;
  clock: Clock;
  id: string;
}

/**
 * Resolves the targets of a fault that only needs the nodes' agents.
 * @throws UsageError if there are no targets
 */
export async function prepareNodeFault(
  preparation: Preparation,
  { kind }: Fault,
): Promise<InjectedFault> {
  const { cluster, clock, id } = preparation;

  switch (kind?.$case) {
    case "process":
      return onComponents(preparation, kind.value.target, kind);
    case "network":
      return networkFault(cluster, clock, id, kind.value);
    case "http": {
      const fault = kind.value;
      const tls = fault.tls && (await tlsFiles(cluster.api(), fault.tls));
      return onNode(preparation, fault.pod?.node, {
        $case: "http",
        value: { fault, tls, network: "" },
      });
    }
    case "stress":
    case "clock": {
      const { pod, target } = kind.value;
      return pod ? onNode(preparation, pod.node, kind) : onComponents(preparation, target, kind);
    }
    case undefined:
      throw new UsageError("the fault has no kind");
    default:
      return onNode(preparation, findFaultNode({ kind }), { $case: "forwarded", value: { kind } });
  }
}

/** Hands a fault to one node's agent. */
export const onNode = (
  preparation: Preparation,
  node: string | undefined,
  kind: NodeFault["kind"],
): Promise<InjectedFault> => onNodes(preparation, new Map([[node ?? "", []]]), kind);

async function onComponents(
  preparation: Preparation,
  text: string,
  kind: NodeFault["kind"],
): Promise<InjectedFault> {
  const target = await preparation.cluster.findTarget(text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  if (target.kind === "node") {
    throw new UsageError(
      `${text} is a whole node; name a component on it, such as kubelet@${text}`,
    );
  }
  const byNode = [...Map.groupBy(target.components, ({ node }) => node)];
  return onNodes(
    preparation,
    new Map(byNode.map(([node, found]) => [node, found.map(({ component }) => component)])),
    kind,
  );
}

/**
 * Prepares a fault in the agents of several nodes.
 * @param targets the target components, by node
 */
function onNodes(
  { cluster, clock, id }: Preparation,
  targets: Map<string, string[]>,
  kind: NodeFault["kind"],
): Promise<InjectedFault> {
  const all = [...targets].map(([name, components]) => {
    const node = requireNode(cluster.nodes(), name);
    return { node, name, host: agentHost(node), fault: { id, components, kind } };
  });

  const type = kind?.$case === "forwarded" ? kind.value.kind?.$case : kind?.$case;
  // Experiments suspend the backoff on all nodes, so that one must not fail for a container that
  // doesn't run.
  const parts = () =>
    all.filter(({ node }) => type !== "restart" || node.container === "responsive");
  // A process must be killed again as soon as it is back. The agent rate-limits the other faults
  // itself.
  const intervalMs = type === "process" || type === "container" ? 0 : 1000;
  return DistributedFault.prepare({ parts, intervalMs }, clock);
}
