import { lookup } from "node:dns/promises";
import { type Clock, errorMessage } from "@flotilla/base";
import type { NetworkFault } from "@flotilla/rpc/control";
import { UsageError } from "../errors.ts";
import type { Effect, InjectedFault } from "../faults/injected.ts";
import { isIpOrCidr, isLossOnly, lossEffect } from "../faults/network-rules.ts";
import { type AgentCluster, requireNode } from "./agent-node.ts";
import { agentHost, DistributedFault, type FaultPart, totalHits } from "./distributed-fault.ts";
import { divideNetworkFault, GATEWAY, listLoadBalancerFlows } from "./network-parts.ts";

const INTERVAL_MS = 1000;

/**
 * Prepares a network fault on the nodes and the gateway that implement its flows.
 * @throws UsageError if a flow is invalid
 */
export async function networkFault(
  cluster: AgentCluster,
  clock: Clock,
  id: string,
  requested: NetworkFault,
): Promise<InjectedFault> {
  checkFlows(cluster, requested);
  const { gateway } = cluster;
  const podFlows = requested.podFlows.map(async (flow) => ({
    ...flow,
    addresses: await resolve(flow.addresses, gateway?.names ?? {}),
  }));
  const flows = [
    ...requested.flows,
    ...listLoadBalancerFlows(requested.flows, gateway?.controlPlanes ?? []),
  ];
  const fault = { ...requested, flows, podFlows: await Promise.all(podFlows) };
  const parts = (): FaultPart[] => {
    const nodes = cluster.nodes();
    const hosts = new Map(nodes.map(({ name, peerAddress }) => [name, peerAddress]));
    if (gateway) hosts.set(GATEWAY, ""); // no flow can name it, so nobody needs its address
    const reachable: FaultPart[] = [];
    for (const [name, kind] of divideNetworkFault(fault, hosts)) {
      const node = nodes.find((each) => each.name === name);
      // A container gets its part when it starts or resumes.
      const host = node ? node.container === "responsive" && agentHost(node) : gateway?.faults;
      if (host) reachable.push({ name, host, fault: { id, components: [], kind } });
    }
    return reachable;
  };
  const combine = isLossOnly(fault)
    ? (effects: readonly Effect[]) => lossEffect(totalHits(effects))
    : listByHost;
  return DistributedFault.prepare({ parts, intervalMs: INTERVAL_MS, combine }, clock);
}

function listByHost(effects: readonly (Effect & { name: string })[]): Effect {
  const texts = effects
    .filter(({ hits }) => hits > 0)
    .map(({ name, text }) => (effects.length > 1 ? `${name}: ${text}` : text));
  return { hits: totalHits(effects), text: texts.join("; ") || "no packet yet" };
}

function checkFlows(cluster: AgentCluster, { flows, podFlows }: NetworkFault): void {
  if (flows.length + podFlows.length === 0) {
    throw new UsageError("a network fault needs at least one flow");
  }
  const loop = flows.find(({ from, to }) => from === to);
  if (loop) {
    throw new UsageError(
      `packets from "${loop.from}" to itself don't pass the network between nodes`,
    );
  }
  for (const { pod } of podFlows) requireNode(cluster.nodes(), pod?.node ?? "");
  for (const name of flows.flatMap(({ from, to }) => [from, to])) {
    const node = name === "" ? undefined : requireNode(cluster.nodes(), name);
    if (cluster.gateway) continue;
    if (!node) {
      throw new UsageError(
        "a host can't be cut off from everything, which would include its users; name the other host",
      );
    }
    if (!node.peerAddress) {
      throw new UsageError(
        `${name} is behind a router with NAT, so its packets can't be told apart from those of others there`,
      );
    }
  }
}

/**
 * Resolves hostnames to addresses with `names` and this host's resolver. The caller has already
 * resolved Service names.
 */
async function resolve(
  texts: readonly string[],
  names: Readonly<Record<string, string>>,
): Promise<string[]> {
  const found = texts.map(async (text) => {
    if (isIpOrCidr(text)) return [text];
    const known = Object.hasOwn(names, text) && names[text];
    if (known) return [known];
    const addresses = await lookup(text, { all: true }).catch((cause) => {
      throw new UsageError(
        `"${text}" is not a Service, and the host can't resolve it: ${errorMessage(cause)}`,
        { cause },
      );
    });
    return addresses.map(({ address }) => address);
  });
  return (await Promise.all(found)).flat();
}
