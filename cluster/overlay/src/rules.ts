import { formatCidr, parseCidr } from "@flotilla/base";
import { getAliasRange } from "@flotilla/forwarding";

const TABLE = "flotilla-overlay";
/** The interface through which Service traffic reaches kube-proxy's namespace. */
const SERVICE_LINK = "services0";

/**
 * Returns the nft rules that keep return traffic on the right path:
 * - Host processes reach remote pods from the overlay interface's address. With the host's address,
 *   replies would take an asymmetric route, where firewalls drop them. kube-proxy's connections for
 *   pods are exempt, since they keep the pods' addresses.
 * - Traffic that leaves the cluster is masqueraded, because only the cluster's hosts have routes to
 *   pods.
 * - The TCP MSS is clamped to the overlay's MTU.
 */
export function buildRules(device: string, podCidr: string): string {
  const aliases = formatCidr(getAliasRange(parseCidr(podCidr)!));
  return `table ip ${TABLE} {
}
delete table ip ${TABLE}
table ip ${TABLE} {
  chain host_masquerade {
    type nat hook postrouting priority 80; policy accept;
    oifname "${device}" ip saddr != { ${podCidr}, ${aliases} } masquerade
  }
  chain egress_masquerade {
    type nat hook postrouting priority 100; policy accept;
    ip saddr ${podCidr} ip daddr != ${podCidr} oifname != "${SERVICE_LINK}" masquerade
  }
  chain forward {
    type filter hook forward priority -150; policy accept;
    oifname "${device}" tcp flags syn / syn,rst tcp option maxseg size set rt mtu
    iifname "${device}" tcp flags syn / syn,rst tcp option maxseg size set rt mtu
  }
}
`;
}

/**
 * Returns a shell script that accepts pod traffic in the iptables FORWARD chain. Docker and ufw set
 * its policy to DROP, which another table can't override. With any other policy it changes nothing.
 */
export const acceptScript = (podCidr: string): string => `
command -v iptables-save >/dev/null && iptables-save 2>/dev/null | grep -q '^:FORWARD DROP' || exit 0
for rule in "-s ${podCidr}" "-d ${podCidr}"; do
  rule="$rule -m comment --comment flotilla-pod-network -j ACCEPT"
  iptables -w -C FORWARD $rule 2>/dev/null || iptables -w -I FORWARD $rule
done`;
