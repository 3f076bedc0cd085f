// IP forwarding is a host-wide setting. A cluster needs it for its own link, but it also makes the
// host route between all its other networks, such as public Wi-Fi and a corporate VPN. So a cluster
// that enables it first installs a guard, which all clusters share.
import { ROUTED_PREFIXES } from "@flotilla/forwarding/ip-forwarding.ts";

const TABLE = "ip flotilla_forward_guard";
const CHAIN = "FLOTILLA-FORWARD-GUARD";
const MANGLE = "iptables -w -t mangle";
const HAS_NFT = "command -v nft >/dev/null";
/**
 * A shell test for whether the guard's chain exists. `iptables-save` is read-only, whereas iptables
 * would create the table that it queries.
 */
const HAS_CHAIN = `iptables-save 2>/dev/null | grep -q '^:${CHAIN} '`;

/**
 * An idempotent shell script that drops all forwarded packets except those from `ROUTED_PREFIXES`
 * interfaces, replies, DNATed connections (published ports), and bridged frames (which br_netfilter
 * passes to this hook). Those leave by the bridge on which they arrived. nftables can't compare two
 * interfaces, so a set pairs each bridge with itself.
 */
export const INSTALL_GUARD = `
if ${HAS_NFT}; then
  nft -f - <<'END'
table ${TABLE}
delete table ${TABLE}
table ${TABLE} {
  set same_bridge { type iface_index . iface_index; flags dynamic; size 65535; }
  chain forward {
    type filter hook forward priority -150; policy drop;
${ROUTED_PREFIXES.map((prefix) => `    iifname "${prefix}*" accept`).join("\n")}
    ct state established,related accept
    ct status dnat accept
    meta iifkind "bridge" add @same_bridge { iif . iif }
    iif . oif @same_bridge accept
  }
}
END
elif command -v iptables >/dev/null; then
  ${HAS_CHAIN} || ${MANGLE} -N ${CHAIN}
  for rule in ${ROUTED_PREFIXES.map((prefix) => `"-i ${prefix}+ -j RETURN"`).join(" ")} \\
    "-m conntrack --ctstate ESTABLISHED,RELATED,DNAT -j RETURN" "-i br+ -o br+ -j RETURN" "-j DROP"; do
    ${MANGLE} -C ${CHAIN} $rule 2>/dev/null || ${MANGLE} -A ${CHAIN} $rule
  done
  ${MANGLE} -C FORWARD -j ${CHAIN} 2>/dev/null || ${MANGLE} -A FORWARD -j ${CHAIN}
else
  echo "neither nft nor iptables is installed" >&2
  exit 1
fi`;

/** An idempotent shell script that removes the guard. */
export const REMOVE_GUARD = `
if nft list table ${TABLE} >/dev/null 2>&1; then nft delete table ${TABLE}; fi
if ${HAS_CHAIN}; then
  ${MANGLE} -D FORWARD -j ${CHAIN} 2>/dev/null || true
  ${MANGLE} -F ${CHAIN}
  ${MANGLE} -X ${CHAIN}
fi`;
