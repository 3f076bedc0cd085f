import { nodeCommand } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Flow, NetworkFault } from "@flotilla/rpc/control";
import type { AgentReport, AgentTask, NetworkCard } from "@flotilla/rpc/control/agent";
import { hostInstall } from "../install.ts";
import { hostLayout, STATE } from "../layout.ts";
import { type Hosts, seenByHost } from "./hosts.ts";
import { matches } from "./link-rules.ts";
import type { Holding } from "./remote-fault.ts";

/** The network of the agent itself, which is that of its host. */
const NETWORK = "/proc/self/ns/net";

/**
 * Makes packets between hosts late, doubled or damaged, or limits how many get through. On each host that sends such packets, the fault agent
 * leads them through itself.
 */
export async function holdBadLinks(
  hosts: Hosts,
  id: string,
  fault: NetworkFault,
  addresses: ReadonlyMap<string, string>,
): Promise<Holding[]> {
  const agent = [...nodeCommand(hostInstall(hostLayout("")), "fault-agent"), `--work-dir=${STATE}`];
  const senders = [...Map.groupBy(fault.flows, ({ from }) => from)];
  return Promise.all(
    senders.map(async ([host, flows]) => {
      const cards = await cardsOf(hosts, host, flows, addresses);
      const task: AgentTask = { id, kind: { $case: "link", value: { cards, fault } } };
      return { host, command: seenByHost(agent), input: `${JSON.stringify(task)}\n`, hasBegun, effect };
    }),
  );
}

/** Returns the network cards through which the packets leave a host. */
async function cardsOf(hosts: Hosts, host: string, flows: readonly Flow[], addresses: ReadonlyMap<string, string>): Promise<NetworkCard[]> {
  const ways = await Promise.all(
    flows.map(async (flow) => {
      const address = addresses.get(flow.to)!;
      const [route] = JSON.parse(await hosts.run(host, ["ip", "-j", "route", "get", address])) as { dev: string }[];
      return { device: route!.dev, matches: matches(flow, address, false) };
    }),
  );
  return [...Map.groupBy(ways, ({ device }) => device)].map(([device, same]) => ({
    ...{ network: NETWORK, device },
    matches: same.flatMap(({ matches }) => matches),
  }));
}

/** Reads the lines that the agent has finished. */
export const reportsIn = (output: string): AgentReport[] =>
  output
    .split("\n")
    .slice(0, -1)
    .flatMap((line) => (line ? [JSON.parse(line) as AgentReport] : []));

function hasBegun(output: string): boolean {
  const [first] = reportsIn(output);
  if (first?.problem) throw new UsageError(first.problem);
  return first !== undefined;
}

async function effect(output: string) {
  const { struck = 0, text = "no packet yet" } = reportsIn(output).at(-1) ?? {};
  return { struck, text };
}
