import { formatCidr, parseCidr } from "@flotilla/base";
import { aliasRangeOf } from "@flotilla/forwarding";

const TABLE = "flotilla-overlay";
/** The network card that leads to kube-proxy's namespace for the addresses of Services. */
const SERVICE_LINK = "services0";

/**
 * Returns the commands for nft that let answers come back to where the questions came from:
 * - Programs of the host reach pods of other hosts with the address of the overlay's card. With the host's own address, the answer would
 *   take another way, on which firewalls drop it. kube-proxy's connections for pods are left out, since these keep the pods' addresses.
 * - Pods leave the cluster with the host's address, because only hosts of the cluster know the way to pods.
 * - TCP learns at its start that packets through the overlay are smaller.
 */
export function rulesOf(card: string, podRange: string): string {
  const aliases = formatCidr(aliasRangeOf(parseCidr(podRange)!));
  return `table ip ${TABLE} {
}
delete table ip ${TABLE}
table ip ${TABLE} {
  chain first {
    type nat hook postrouting priority 80; policy accept;
    oifname "${card}" ip saddr != { ${podRange}, ${aliases} } masquerade
  }
  chain outside {
    type nat hook postrouting priority 100; policy accept;
    ip saddr ${podRange} ip daddr != ${podRange} oifname != "${SERVICE_LINK}" masquerade
  }
  chain forward {
    type filter hook forward priority -150; policy accept;
    oifname "${card}" tcp flags syn / syn,rst tcp option maxseg size set rt mtu
    iifname "${card}" tcp flags syn / syn,rst tcp option maxseg size set rt mtu
  }
}
`;
}

/**
 * A script for sh that lets pods through the chains of Docker and ufw. They drop all packets that no rule accepts, and another table can't
 * overrule that. Where nothing is dropped, it changes nothing.
 */
export const acceptScript = (podRange: string): string => `
command -v iptables-save >/dev/null && iptables-save 2>/dev/null | grep -q '^:FORWARD DROP' || exit 0
for rule in "-s ${podRange}" "-d ${podRange}"; do
  rule="$rule -m comment --comment flotilla-pod-network -j ACCEPT"
  iptables -w -C FORWARD $rule 2>/dev/null || iptables -w -I FORWARD $rule
done`;
