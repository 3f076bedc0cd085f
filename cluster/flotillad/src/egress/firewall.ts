import { familyOf } from "@flotilla/base";
import { LINK_PREFIX } from "@flotilla/forwarding/ip-forwarding.ts";

/** What the rules for an IP family must know: the host's end of the link into the cluster, and the addresses behind it. */
export interface FirewallScope {
  name: string;
  machineSubnet: string;
  /** The pods' addresses, if packets still have them when they arrive at the host. */
  podSubnet?: string;
}

const isIPv6 = ({ machineSubnet }: FirewallScope): boolean => familyOf(machineSubnet) === "IPv6";
const sourcesOf = ({ machineSubnet, podSubnet }: Omit<FirewallScope, "name">): string[] => [
  machineSubnet,
  ...(podSubnet ? [podSubnet] : []),
];

const tableOf = (link: FirewallScope): string => `${isIPv6(link) ? "ip6" : "ip"} ${link.name.replace("-", "_")}`;

/**
 * The cluster's own nftables table:
 * - Connections from the cluster leave with the host's address, because other hosts don't know the cluster's addresses.
 * - Other hosts can't connect into the cluster, although this host forwards packets.
 * - TCP learns at its start which packets are small enough for a VPN or a tunnel.
 */
const tableText = (link: FirewallScope): string => `
table ${tableOf(link)} {
  chain postrouting {
    type nat hook postrouting priority 100; policy accept;
${sourcesOf(link)
  .map((source) => `    ${isIPv6(link) ? "ip6" : "ip"} saddr ${source} oifname != "${link.name}" masquerade\n`)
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
 * Rules for the chains that Docker, ufw and the user's own iptables rules share. Docker and ufw drop all packets that no rule
 * accepts, and another table can't overrule that.
 */
const acceptRules = ({ name }: FirewallScope): Rule[] => [
  { table: "filter", chain: "INPUT", match: `-i ${name} -j ACCEPT` },
  { table: "filter", chain: "FORWARD", match: `-o ${name} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT` },
  { table: "filter", chain: "FORWARD", match: `-i ${name} -j ACCEPT` },
];

/** Does what the nftables table does, on hosts that only have iptables. */
const replacementRules = ({ name, ...addresses }: FirewallScope): Rule[] => [
  ...sourcesOf(addresses).map((source): Rule => ({ table: "nat", chain: "POSTROUTING", match: `-s ${source} ! -o ${name} -j MASQUERADE` })),
  { table: "filter", chain: "FORWARD", match: `! -i ${LINK_PREFIX}+ -o ${name} -m conntrack --ctstate NEW -j DROP` },
  ...["-i", "-o"].map(
    (side): Rule => ({
      table: "mangle",
      chain: "FORWARD",
      match: `${side} ${name} -p tcp --tcp-flags SYN,RST SYN -j TCPMSS --clamp-mss-to-pmtu`,
    }),
  ),
];

/** Whether the shell finds a program. The scripts below have the name of the family's iptables in the variable $iptables. */
const has = (program: string): string => `command -v ${program} >/dev/null`;
/** Asking iptables for a table that doesn't exist would create it, and it would stay on the host. `iptables-save` only lists. */
const HAS_FILTER = `${has("$iptables")} && $iptables-save 2>/dev/null | grep -q '^\\*filter'`;
const FIREWALLD = "firewall-cmd -q --state 2>/dev/null";

const insert = ({ table, chain, match }: Rule): string =>
  `$iptables -w -t ${table} -C ${chain} ${match} 2>/dev/null || $iptables -w -t ${table} -I ${chain} ${match}`;

/** A chain that drops nothing needs no rule. Without this check the kernel would get chains that it didn't have before. */
const insertIfNeeded = (rule: Rule): string =>
  `if $iptables -w -S ${rule.chain} | grep -qvx -e '-P ${rule.chain} ACCEPT'; then ${insert(rule)}; fi`;

/** Removes those rules of a chain that name the link. */
const clear = (link: FirewallScope, table: Rule["table"], chain: string): string =>
  `$iptables -w -t ${table} -S ${chain} | grep -e ' ${link.name} ' | sed 's/^-A/-D/' | while read -r rule; do $iptables -w -t ${table} $rule; done`;

/** A script for sh that opens the host's firewall for a cluster. It may run again at any time. It fails if there is no tool for it. */
export function openFirewall(link: FirewallScope): string {
  return `
iptables=${isIPv6(link) ? "ip6tables" : "iptables"}
if ${has("nft")}; then
  nft -f - <<'END'
table ${tableOf(link)}
delete table ${tableOf(link)}${tableText(link)}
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

/** A script for sh that removes everything that `openFirewall` has added. It succeeds if there is nothing to remove. */
export function closeFirewall(link: FirewallScope): string {
  return `
iptables=${isIPv6(link) ? "ip6tables" : "iptables"}
if ${has("nft")}; then
  nft delete table ${tableOf(link)} 2>/dev/null || true
elif ${has("$iptables")}; then
  ${clear(link, "nat", "POSTROUTING")}
  ${clear(link, "mangle", "FORWARD")}
fi
if ${HAS_FILTER}; then
  ${["INPUT", "FORWARD"].map((chain) => clear(link, "filter", chain)).join("\n  ")}
fi
if ${FIREWALLD}; then firewall-cmd -q --zone=trusted --remove-interface=${link.name} || true; fi`;
}
