import type { Flow, NetworkFault } from "@flotilla/rpc/control";

/** Name of the fault's own table, so that faults can be added and removed one by one. */
export const tableOf = (id: string): string => `flotilla-fault-${id}`;

/**
 * The places on the bridge between the machines where packets are lost. Packets between two machines pass `forward`. Those to
 * and from the cluster's network outside of the machines (the load balancer, the host) pass `input` and `output`.
 */
const HOOKS = ["forward", "input", "output"] as const;

/**
 * Translates a fault into a batch for `nft`. Every rule counts the packets that it drops.
 *
 *   machine cp1 ── card m-cp1 ┐
 *                             bridge  ── the relay, and the host
 *   machine cp2 ── card m-cp2 ┘
 */
export function networkRules(id: string, fault: NetworkFault): string {
  const chains = HOOKS.map((hook) => {
    const rules = fault.flows.flatMap((flow) => matches(flow, hook).map((match) => `    ${match}${share(fault)} counter drop\n`));
    return `  chain ${hook} {\n    type filter hook ${hook} priority 0; policy accept;\n${rules.join("")}  }\n`;
  });
  return `table bridge ${tableOf(id)} {\n${chains.join("")}}\n`;
}

/** Removes the table whether it exists or not. */
export const withoutRules = (id: string): string => `table bridge ${tableOf(id)}\ndelete table bridge ${tableOf(id)}\n`;

/** The conditions under which a packet belongs to a flow. A rule for each kind of port, because nft joins conditions by "and". */
function matches({ from, to, toPorts, fromPorts }: Flow, hook: (typeof HOOKS)[number]): string[] {
  // `input` has no outgoing card and `output` no incoming one, so only flows without that end can pass there.
  if ((hook === "input" && to !== "") || (hook === "output" && from !== "")) return [];
  const cards = [from && `iifname "m-${from}"`, to && `oifname "m-${to}"`].filter(Boolean).join(" ");
  const ports = portMatches({ toPorts, fromPorts });
  return ports.length > 0 ? ports.map((port) => `${cards} ${port}`) : [cards];
}

/** One condition for each kind of port; none if all packets belong to the flow. */
export const portMatches = ({ toPorts, fromPorts }: Pick<Flow, "toPorts" | "fromPorts">): string[] => [
  ...(toPorts.length > 0 ? [`tcp dport { ${toPorts.join(", ")} }`] : []),
  ...(fromPorts.length > 0 ? [`tcp sport { ${fromPorts.join(", ")} }`] : []),
];

/** Whether packets between machines are only lost, which the kernel can do alone. */
export const isLossOnly = ({ podFlows, rateBytes, delayMs, jitterMs, packets }: NetworkFault): boolean =>
  podFlows.length === 0 && rateBytes === 0 && delayMs === 0 && jitterMs === 0 && !packets;

const share = ({ lossPermille }: NetworkFault): string => (lossPermille < 1000 ? ` numgen random mod 1000 < ${lossPermille}` : "");

/** Adds up the packets in the output of `nft -j list table`. */
export function droppedPackets(json: string): number {
  const { nftables } = JSON.parse(json) as { nftables: { rule?: { expr: { counter?: { packets: number } }[] } }[] };
  const counters = nftables.flatMap(({ rule }) => rule?.expr ?? []).map(({ counter }) => counter?.packets ?? 0);
  return counters.reduce((sum, packets) => sum + packets, 0);
}
