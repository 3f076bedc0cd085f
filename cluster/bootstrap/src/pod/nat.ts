const TABLE = "flotilla-nodes";

export interface Addresses {
  /** The node CIDR. */
  range: string;
  /** This node's stable address and its pod IP. */
  self: { stable: string; pod: string };
  /** The same for all other nodes whose pods are running. */
  others: readonly { stable: string; pod: string }[];
}

/**
 * Returns the nftables script that gives nodes stable addresses, although pod IPs change. Packets
 * to another node leave with the two pod IPs, so the outer cluster's network sees ordinary packets.
 * On arrival they are translated back:
 *
 * - 10.200.0.11 → 10.200.1.1 on the sending and the receiving node
 * - 10.1.7.4 → 10.1.9.2 on the wire between their pods
 *
 * The rules run first on ingress and last on egress, so firewalls, faults and conntrack only see
 * the stable addresses.
 */
export function natScript({ range, self, others }: Addresses): string {
  const map = (name: string, pairs: readonly (readonly [string, string])[]) =>
    `map ${name} { type ipv4_addr : ipv4_addr; ${pairs.length > 0 ? `elements = { ${pairs.map((pair) => pair.join(" : ")).join(", ")} }; ` : ""}}`;

  return `table ip ${TABLE} {
}
delete table ip ${TABLE}
table ip ${TABLE} {
  ${map(
    "stable",
    others.map(({ stable, pod }) => [pod, stable]),
  )}
  ${map(
    "current",
    others.map(({ stable, pod }) => [stable, pod]),
  )}
  chain inbound {
    type filter hook prerouting priority -450; policy accept;
    ip daddr ${self.pod} ip saddr set ip saddr map @stable ip daddr set ${self.stable}
  }
  chain source_nat {
    type nat hook postrouting priority 70; policy accept;
    oifname != "lo" ip daddr ${range} ip saddr != ${self.stable} snat to ${self.stable}
  }
  chain outbound {
    type filter hook postrouting priority 450; policy accept;
    oifname "lo" accept
    ip daddr set ip daddr map @current ip saddr set ${self.pod}
    ip daddr ${range} drop
  }
}
`;
}
