import { getIpFamily } from "@flotilla/base";
import { LINK_PREFIX } from "@flotilla/forwarding/ip-forwarding.ts";

/**
 * The input of one IP family's rules: the host side of the cluster's veth pair, and the CIDRs
 * behind it.
 */
export interface FirewallScope {
  name: string;
  nodeSubnet: string;
  /** The pod CIDR, if pod traffic reaches the host without SNAT. */
  podSubnet?: string;
}

const isIPv6 = ({ nodeSubnet }: FirewallScope): boolean => getIpFamily(nodeSubnet) === "IPv6";
const listSourceSubnets = ({ nodeSubnet, podSubnet }: Omit<FirewallScope, "name">): string[] => [
  nodeSubnet,
  ...(podSubnet ? [podSubnet] : []),
];

const getTableName = (link: FirewallScope): string =>
  `${isIPv6(link) ? "ip6" : "ip"} ${link.name.replace("-", "_")}`;

/**
 * Returns the cluster's nftables table:
 * - Masquerades outbound connections, because other hosts have no route to the cluster.
 * - Drops new connections from other hosts into the cluster, even though this host forwards
 *   packets.
 * - Clamps the TCP MSS to the route's MTU, for VPNs and tunnels.
 */
const tableText = (link: FirewallScope): string => `
table ${getTableName(link)} {
  chain postrouting {
    type nat hook postrouting priority 100; policy accept;
${listSourceSubnets(link)
  .map(
    (source) =>
      `    ${isIPv6(link) ? "ip6" : "ip"} saddr ${source} oifname != "${link.name}" masquerade\n`,
  )
  .join("")}  }
  chain forward {
    type filter hook forward priority -150; policy accept;
    iifname != "${LINK_PREFIX}*" oifname "${link.name}" ct state new drop
    iifname "${link.name}" tcp flags syn / syn,rst tcp option maxseg size set rt mtu
    oifname "${link.name}" tcp flags syn / syn,rst tcp option maxseg size set rt mtu
  }
}`;

interface Rule {
  table: "filter" | "nat" | "mangle";
  chain: string;
  match: string;
}

/**
 * Returns the rules for the chains that Docker, ufw and the user's own iptables rules share. Docker
 * and ufw drop all packets that no rule accepts, and another table can't overrule that.
 */
const acceptRules = ({ name }: FirewallScope): Rule[] => [
  { table: "filter", chain: "INPUT", match: `-i ${name} -j ACCEPT` },
  {
    table: "filter",
    chain: "FORWARD",
    match: `-o ${name} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`,
  },
  { table: "filter", chain: "FORWARD", match: `-i ${name} -j ACCEPT` },
];

/** Returns the equivalent of the nftables table, for hosts that only have iptables. */
const replacementRules = ({ name, ...addresses }: FirewallScope): Rule[] => [
  ...listSourceSubnets(addresses).map(
    (source): Rule => ({
      table: "nat",
      chain: "POSTROUTING",
      match: `-s ${source} ! -o ${name} -j MASQUERADE`,
    }),
  ),
  {
    table: "filter",
    chain: "FORWARD",
    match: `! -i ${LINK_PREFIX}+ -o ${name} -m conntrack --ctstate NEW -j DROP`,
  },
  ...["-i", "-o"].map(
    (side): Rule => ({
      table: "mangle",
      chain: "FORWARD",
      match: `${side} ${name} -p tcp --tcp-flags SYN,RST SYN -j TCPMSS --clamp-mss-to-pmtu`,
    }),
  ),
];

/**
 * Returns a shell test for whether a command exists. In the scripts below, $iptables is either
 * iptables or ip6tables.
 */
const has = (binary: string): string => `command -v ${binary} >/dev/null`;
/**
 * A shell test for whether iptables has a filter table. Querying a missing table with iptables
 * would create it and leave it on the host. `iptables-save` is read-only.
 */
const HAS_FILTER = `${has("$iptables")} && $iptables-save 2>/dev/null | grep -q '^\\*filter'`;
const FIREWALLD = "firewall-cmd -q --state 2>/dev/null";

const insert = ({ table, chain, match }: Rule): string =>
  `$iptables -w -t ${table} -C ${chain} ${match} 2>/dev/null || $iptables -w -t ${table} -I ${chain} ${match}`;

/**
 * Returns a shell command that inserts a rule if its chain may drop packets. A chain that drops
 * nothing needs no rule. Without this check the kernel would get chains that it didn't have before.
 */
const insertIfNeeded = (rule: Rule): string =>
  `if $iptables -w -S ${rule.chain} | grep -qvx -e '-P ${rule.chain} ACCEPT'; then ${insert(rule)}; fi`;

/** Deletes the rules of a chain that mention the link. */
const clear = (link: FirewallScope, table: Rule["table"], chain: string): string =>
  `$iptables -w -t ${table} -S ${chain} | grep -e ' ${link.name} ' | sed 's/^-A/-D/' | while read -r rule; do $iptables -w -t ${table} $rule; done`;

/**
 * Returns an idempotent shell script that opens the host's firewall for a cluster. It fails without
 * nft or iptables.
 */
export function openFirewall(link: FirewallScope): string {
  return `
iptables=${isIPv6(link) ? "ip6tables" : "iptables"}
if ${has("nft")}; then
  nft -f - <<'END'
table ${getTableName(link)}
delete table ${getTableName(link)}${tableText(link)}
END
elif ${has("$iptables")}; then
  ${replacementRules(link).map(insert).join("\n  ")}
else
  echo "neither nft nor $iptables is installed" >&2
  exit 1
fi
if ${HAS_FILTER}; then
  ${acceptRules(link).map(insertIfNeeded).join("\n  ")}
fi
if ${FIREWALLD}; then firewall-cmd -q --zone=trusted --change-interface=${link.name}; fi`;
}

/** Returns an idempotent shell script that reverts `openFirewall`. */
export function closeFirewall(link: FirewallScope): string {
  return `
iptables=${isIPv6(link) ? "ip6tables" : "iptables"}
if ${has("nft")}; then
  nft delete table ${getTableName(link)} 2>/dev/null || true
elif ${has("$iptables")}; then
  ${clear(link, "nat", "POSTROUTING")}
  ${clear(link, "mangle", "FORWARD")}
fi
if ${HAS_FILTER}; then
  ${["INPUT", "FORWARD"].map((chain) => clear(link, "filter", chain)).join("\n  ")}
fi
if ${FIREWALLD}; then firewall-cmd -q --zone=trusted --remove-interface=${link.name} || true; fi`;
}
