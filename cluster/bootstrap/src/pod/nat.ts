const TABLE = "flotilla-machines";

export interface Addresses {
  /** The range of all machines. */
  range: string;
  /** The address that this machine always has, and that of its pod. */
  own: { lasting: string; pod: string };
  /** The same of all other machines whose pods run. */
  others: readonly { lasting: string; pod: string }[];
}

/**
 * Returns the commands for nft by which machines reach each other at addresses that last, although each new pod gets another one.
 * Packets to another machine leave with the addresses of the two pods, so the network of the existing Kubernetes sees ordinary packets.
 * When they arrive, they get the lasting addresses back:
 *
 *   10.200.0.11 → 10.200.1.1   on the machine that sends, and on the one that receives
 *   10.1.7.4 → 10.1.9.2        on the way between their pods
 *
 * This happens before anything else for packets that arrive, and after everything else for those that leave. So firewalls, faults and the
 * kernel's list of connections only know the lasting addresses.
 */
export function translation({ range, own, others }: Addresses): string {
  const map = (name: string, pairs: readonly (readonly [string, string])[]) =>
    `map ${name} { type ipv4_addr : ipv4_addr; ${pairs.length > 0 ? `elements = { ${pairs.map((pair) => pair.join(" : ")).join(", ")} }; ` : ""}}`;
  return `table ip ${TABLE} {
}
delete table ip ${TABLE}
table ip ${TABLE} {
  ${map(
    "lasting",
    others.map(({ lasting, pod }) => [pod, lasting]),
  )}
  ${map(
    "present",
    others.map(({ lasting, pod }) => [lasting, pod]),
  )}
  chain arriving {
    type filter hook prerouting priority -450; policy accept;
    ip daddr ${own.pod} ip saddr set ip saddr map @lasting ip daddr set ${own.lasting}
  }
  chain sources {
    type nat hook postrouting priority 70; policy accept;
    oifname != "lo" ip daddr ${range} ip saddr != ${own.lasting} snat to ${own.lasting}
  }
  chain leaving {
    type filter hook postrouting priority 450; policy accept;
    oifname "lo" accept
    ip daddr set ip daddr map @present ip saddr set ${own.pod}
    ip daddr ${range} drop
  }
}
`;
}
