import { familyOf } from "@flotilla/base";
import { portMatches, tableOf } from "@flotilla/control";
import type { Flow, NetworkFault } from "@flotilla/rpc/control";

/**
 * Returns the nftables table that drops a host's packets to and from other hosts. This also affects pod traffic, which is encapsulated in
 * those packets. The kernel deletes the table when the process that created it exits.
 * @param host the host that gets the rules: one end of each flow
 * @param addresses host addresses by name
 */
export function linkTable(id: string, { flows, lossPermille }: NetworkFault, host: string, addresses: ReadonlyMap<string, string>): string {
  const sampling = lossPermille < 1000 ? `numgen random mod 1000 < ${lossPermille} ` : "";
  const rules = (incoming: boolean): string =>
    flows
      .filter(({ from, to }) => (incoming ? to : from) === host)
      .flatMap((flow) => matches(flow, addresses.get(incoming ? flow.from : flow.to)!, incoming))
      .map((match) => `${match} ${sampling}counter drop; `)
      .join("");
  // These priorities run first on ingress and last on egress.
  const chains = [
    `chain incoming { type filter hook prerouting priority -400; ${rules(true)}}`,
    `chain outgoing { type filter hook postrouting priority 400; ${rules(false)}}`,
  ];
  return `table inet ${tableOf(id)} { flags owner; ${chains.join("; ")}; }`;
}

/**
 * Returns the nftables match expressions for a flow.
 * @param other the peer's address
 */
export function matches(flow: Flow, other: string, incoming: boolean): string[] {
  const address = `${familyOf(other) === "IPv6" ? "ip6" : "ip"} ${incoming ? "saddr" : "daddr"} ${other}`;
  const ports = portMatches(flow);
  return ports.length > 0 ? ports.map((port) => `${address} ${port}`) : [address];
}
