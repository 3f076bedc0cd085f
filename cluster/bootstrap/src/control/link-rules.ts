import { familyOf } from "@flotilla/base";
import { portMatches, tableOf } from "@flotilla/control";
import type { Flow, NetworkFault } from "@flotilla/rpc/control";

/**
 * Returns the table for nft with which a host loses packets to and from others. Packets between pods are lost too, since they travel inside of
 * packets between the hosts. The kernel removes the table when the program ends that has made it.
 * @param host the host that gets the rules: one end of each flow
 * @param addresses of all hosts, by their names
 */
export function linkTable(id: string, { flows, lossPermille }: NetworkFault, host: string, addresses: ReadonlyMap<string, string>): string {
  const share = lossPermille < 1000 ? `numgen random mod 1000 < ${lossPermille} ` : "";
  const rules = (incoming: boolean): string =>
    flows
      .filter(({ from, to }) => (incoming ? to : from) === host)
      .flatMap((flow) => matches(flow, addresses.get(incoming ? flow.from : flow.to)!, incoming))
      .map((match) => `${match} ${share}counter drop; `)
      .join("");
  // Before anything else sees them, and after everything else.
  const chains = [
    `chain incoming { type filter hook prerouting priority -400; ${rules(true)}}`,
    `chain outgoing { type filter hook postrouting priority 400; ${rules(false)}}`,
  ];
  return `table inet ${tableOf(id)} { flags owner; ${chains.join("; ")}; }`;
}

/** The conditions of nft by which a host recognizes the packets of a flow. @param other the address of the other host */
export function matches(flow: Flow, other: string, incoming: boolean): string[] {
  const address = `${familyOf(other) === "IPv6" ? "ip6" : "ip"} ${incoming ? "saddr" : "daddr"} ${other}`;
  const ports = portMatches(flow);
  return ports.length > 0 ? ports.map((port) => `${address} ${port}`) : [address];
}
