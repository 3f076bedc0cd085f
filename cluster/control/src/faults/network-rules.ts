import type { Flow, NetworkFault } from "@flotilla/rpc/control";

/** Each fault has its own nftables table, so that faults can be added and removed independently. */
export const tableOf = (id: string): string => `flotilla-fault-${id}`;

/**
 * The netfilter hooks of the node bridge. Packets between two nodes traverse `forward`. Packets to and from the outer namespace (the load
 * balancer, the host) traverse `input` and `output`.
 */
const HOOKS = ["forward", "input", "output"] as const;

/**
 * Translates a fault into an `nft` batch. Every rule counts the packets that it drops.
 *
 *   node cp1 ── veth m-cp1 ┐
 *                          bridge  ── the relay, and the host
 *   node cp2 ── veth m-cp2 ┘
 */
export function networkRules(id: string, fault: NetworkFault): string {
  const chains = HOOKS.map((hook) => {
    const rules = fault.flows.flatMap((flow) => matches(flow, hook).map((match) => `    ${match}${sampling(fault)} counter drop\n`));
    return `  chain ${hook} {\n    type filter hook ${hook} priority 0; policy accept;\n${rules.join("")}  }\n`;
  });
  return `table bridge ${tableOf(id)} {\n${chains.join("")}}\n`;
}

/** Removes the table whether it exists or not. */
export const deleteTableScript = (id: string): string => `table bridge ${tableOf(id)}\ndelete table bridge ${tableOf(id)}\n`;

/** Returns the match expressions of a flow: one rule each for source and destination ports, because nft ANDs expressions. */
function matches({ from, to, toPorts, fromPorts }: Flow, hook: (typeof HOOKS)[number]): string[] {
  // `input` has no output interface and `output` no input interface, so they only apply to flows that leave that side unspecified.
  if ((hook === "input" && to !== "") || (hook === "output" && from !== "")) return [];
  const interfaces = [from && `iifname "m-${from}"`, to && `oifname "m-${to}"`].filter(Boolean).join(" ");
  const ports = portMatches({ toPorts, fromPorts });
  return ports.length > 0 ? ports.map((port) => `${interfaces} ${port}`) : [interfaces];
}

/** One match each for destination and source ports; none if the flow covers all ports. */
export const portMatches = ({ toPorts, fromPorts }: Pick<Flow, "toPorts" | "fromPorts">): string[] => [
  ...(toPorts.length > 0 ? [`tcp dport { ${toPorts.join(", ")} }`] : []),
  ...(fromPorts.length > 0 ? [`tcp sport { ${fromPorts.join(", ")} }`] : []),
];

/** Whether the fault only drops packets between nodes, which nftables can do without the fault agent. */
export const isLossOnly = ({ podFlows, rateBytes, delayMs, jitterMs, packets }: NetworkFault): boolean =>
  podFlows.length === 0 && rateBytes === 0 && delayMs === 0 && jitterMs === 0 && !packets;

const sampling = ({ lossPermille }: NetworkFault): string => (lossPermille < 1000 ? ` numgen random mod 1000 < ${lossPermille}` : "");

/** Sums the packet counters in the output of `nft -j list table`. */
export function droppedPackets(json: string): number {
  const { nftables } = JSON.parse(json) as { nftables: { rule?: { expr: { counter?: { packets: number } }[] } }[] };
  const counters = nftables.flatMap(({ rule }) => rule?.expr ?? []).map(({ counter }) => counter?.packets ?? 0);
  return counters.reduce((sum, packets) => sum + packets, 0);
}
