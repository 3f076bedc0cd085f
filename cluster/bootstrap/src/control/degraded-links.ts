import { nodeCommand } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Flow, NetworkFault } from "@flotilla/rpc/control";
import type { AgentReport, AgentTask, NetworkInterface } from "@flotilla/rpc/control/agent";
import { hostInstall } from "../install.ts";
import { hostLayout } from "../layout.ts";
import { type Hosts, inHostMountNamespace } from "./hosts.ts";
import { matches } from "./link-rules.ts";
import type { FaultCommand } from "./remote-fault.ts";

/** The agent's own network namespace, which is the host's. */
const NETWORK = "/proc/self/ns/net";

/**
 * Delays, duplicates, corrupts or rate-limits packets between hosts. On each sending host, the fault agent redirects the packets through
 * itself.
 */
export async function degradedLinkCommands(
  hosts: Hosts,
  id: string,
  fault: NetworkFault,
  addresses: ReadonlyMap<string, string>,
): Promise<FaultCommand[]> {
  const agent = nodeCommand(hostInstall(hostLayout("")), "fault-agent");
  const senders = [...Map.groupBy(fault.flows, ({ from }) => from)];
  return Promise.all(
    senders.map(async ([host, flows]) => {
      const interfaces = await egressInterfaces(hosts, host, flows, addresses);
      const task: AgentTask = { id, kind: { $case: "link", value: { interfaces, fault } } };
      return { host, command: inHostMountNamespace(agent), input: `${JSON.stringify(task)}\n`, isActive, effect };
    }),
  );
}

/** Returns the host's egress interfaces for these flows. */
async function egressInterfaces(
  hosts: Hosts,
  host: string,
  flows: readonly Flow[],
  addresses: ReadonlyMap<string, string>,
): Promise<NetworkInterface[]> {
  const routes = await Promise.all(
    flows.map(async (flow) => {
      const address = addresses.get(flow.to)!;
      const [route] = JSON.parse(await hosts.run(host, ["ip", "-j", "route", "get", address])) as { dev: string }[];
      return { device: route!.dev, matches: matches(flow, address, false) };
    }),
  );
  return [...Map.groupBy(routes, ({ device }) => device)].map(([device, same]) => ({
    network: NETWORK,
    device,
    matches: same.flatMap(({ matches }) => matches),
  }));
}

/** Parses the complete lines of the agent's output. */
export const reportsIn = (output: string): AgentReport[] =>
  output
    .split("\n")
    .slice(0, -1)
    .flatMap((line) => (line ? [JSON.parse(line) as AgentReport] : []));

function isActive(output: string): boolean {
  const [first] = reportsIn(output);
  if (first?.problem) throw new UsageError(first.problem);
  return first !== undefined;
}

async function effect(output: string) {
  const { hits = 0, text = "no packet yet" } = reportsIn(output).at(-1) ?? {};
  return { hits, text };
}
