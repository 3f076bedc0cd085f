import { droppedPackets, isLossOnly, tableOf } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { NetworkFault } from "@flotilla/rpc/control";
import { degradedLinkCommands } from "./degraded-links.ts";
import { addressOf, type Hosts, isBehindNat } from "./hosts.ts";
import { linkTable } from "./link-rules.ts";
import type { FaultCommand } from "./remote-fault.ts";

/**
 * Returns the remote commands that inject a network fault between hosts.
 * @throws UsageError if the fault isn't supported
 */
export async function linkFaultCommands(hosts: Hosts, id: string, requested: NetworkFault): Promise<FaultCommand[]> {
  const fault = NetworkFault.create(requested);
  const { podFlows, flows } = fault;
  if (podFlows.length > 0)
    throw new UsageError("on multi-host clusters, network faults only apply to links between hosts, not to individual pods");
  const nodes = await hosts.nodes();
  const addresses = new Map(nodes.map((node) => [node.metadata.name!, addressOf(node)]));
  const hostNames = [...new Set(flows.flatMap(({ from, to }) => [from, to]))];
  const unknown = hostNames.find((name) => !addresses.get(name));
  if (unknown !== undefined) throw new UsageError(`there is no host "${unknown}"; there are ${[...addresses.keys()].join(", ")}`);
  const natted = nodes.filter(isBehindNat).find(({ metadata }) => hostNames.includes(metadata.name!));
  if (natted) {
    const name = natted.metadata.name;
    throw new UsageError(`${name} is behind a router with NAT, so its packets can't be told apart from those of others there`);
  }
  return isLossOnly(fault) ? [lossCommand(hosts, id, fault, addresses)] : degradedLinkCommands(hosts, id, fault, addresses);
}

/**
 * Drops packets between two hosts. One of them filters both directions. This host is preferred, because the fault may cut its connection to
 * the other one.
 */
function lossCommand(hosts: Hosts, id: string, fault: NetworkFault, addresses: ReadonlyMap<string, string>): FaultCommand {
  const { flows } = fault;
  const hostNames = flows.flatMap(({ from, to }) => [from, to]);
  const host = hostNames.includes(hosts.self) ? hosts.self : hostNames[0]!;
  if (flows.some(({ from, to }) => from !== host && to !== host)) throw new UsageError("one fault can only hit the links of one host");
  const name = tableOf(id);
  return {
    host,
    command: ["nft", "-i"],
    // nft runs commands in order, so the table exists by the time it is listed.
    input: `${linkTable(id, fault, host, addresses)}\nlist table inet ${name}\n`,
    isActive: (output) => /^\s+flags owner$/m.test(output),
    async effect(output) {
      const hits = output ? droppedPackets(await hosts.run(host, ["nft", "-j", "list", "table", "inet", name])) : 0;
      return { hits, text: hits > 0 ? `${hits} packets lost` : "no packet yet" };
    },
  };
}
