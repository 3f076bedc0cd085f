import { droppedPackets, isLossOnly, tableOf } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { NetworkFault } from "@flotilla/rpc/control";
import { holdBadLinks } from "./degraded-links.ts";
import { addressOf, type Hosts, isBehindNat } from "./hosts.ts";
import { linkTable } from "./link-rules.ts";
import type { Holding } from "./remote-fault.ts";

/** Says how to make links between hosts bad. @throws UsageError if hosts can't have this fault */
export async function holdLink(hosts: Hosts, id: string, given: NetworkFault): Promise<Holding[]> {
  const fault = NetworkFault.create(given);
  const { podFlows, flows } = fault;
  if (podFlows.length > 0)
    throw new UsageError("on multi-host clusters, network faults only apply to links between hosts, not to individual pods");
  const nodes = await hosts.nodes();
  const addresses = new Map(nodes.map((node) => [node.metadata.name!, addressOf(node)]));
  const ends = [...new Set(flows.flatMap(({ from, to }) => [from, to]))];
  const unknown = ends.find((name) => !addresses.get(name));
  if (unknown !== undefined) throw new UsageError(`there is no host "${unknown}"; there are ${[...addresses.keys()].join(", ")}`);
  const hidden = nodes.filter(isBehindNat).find(({ metadata }) => ends.includes(metadata.name!));
  if (hidden) {
    const name = hidden.metadata.name;
    throw new UsageError(`${name} is behind a router with NAT, so its packets can't be told apart from those of others there`);
  }
  return isLossOnly(fault) ? [holdLoss(hosts, id, fault, addresses)] : holdBadLinks(hosts, id, fault, addresses);
}

/**
 * Lets packets between two hosts be lost. One of them drops those in both directions: this host if it is one of the two, because its way to
 * the other one may be what is cut.
 */
function holdLoss(hosts: Hosts, id: string, fault: NetworkFault, addresses: ReadonlyMap<string, string>): Holding {
  const { flows } = fault;
  const ends = flows.flatMap(({ from, to }) => [from, to]);
  const host = ends.includes(hosts.self) ? hosts.self : ends[0]!;
  if (flows.some(({ from, to }) => from !== host && to !== host)) throw new UsageError("one fault can only hit the links of one host");
  const name = tableOf(id);
  return {
    host,
    command: ["nft", "-i"],
    // The commands are carried out in order, so the table exists when it is listed.
    input: `${linkTable(id, fault, host, addresses)}\nlist table inet ${name}\n`,
    hasBegun: (output) => /^\s+flags owner$/m.test(output),
    async effect(output) {
      const struck = output ? droppedPackets(await hosts.run(host, ["nft", "-j", "list", "table", "inet", name])) : 0;
      return { struck, text: struck > 0 ? `${struck} packets lost` : "no packet yet" };
    },
  };
}
