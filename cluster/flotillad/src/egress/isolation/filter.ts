// The packet filter of an isolated cluster. It is in the gateway's network namespace, which all
// packets cross that leave the node network, and which no node or pod is in.
import { getIpFamily, type IpFamily } from "@flotilla/base";
import {
  type EgressRule,
  getFamilies,
  HOST_NAME,
  listHostCidrs,
  type Network,
} from "@flotilla/cluster-spec";
import { PLACEHOLDERS } from "./address-names.ts";

const TABLE = "inet flotilla_isolation";
/** The capacity of each set of blocked destinations. */
export const MAX_BLOCKED = 1024;
/** The capacity of each set with the addresses of allowed names. */
const MAX_RESOLVED = 16_384;

/**
 * The interface for packets that have no other route. Without a route, the kernel would discard a
 * packet before the filter has seen it. So routes with a higher metric than the uplink's lead to
 * this interface, which leads nowhere.
 */
const DEAD_END = { device: "blocked", metric: 4096 };

const FAMILIES = {
  IPv4: { header: "ip", type: "ipv4_addr" },
  IPv6: { header: "ip6", type: "ipv6_addr" },
} as const;

const HAS_PORT = "meta l4proto { tcp, udp, sctp }";
/**
 * Returns the nftables expression for the destination address that the sender has used. Without
 * root, the host's address is translated later.
 */
const destination = (family: IpFamily): string => `ct original ${FAMILIES[family].header} daddr`;
const forEachFamily = (render: (family: IpFamily) => string): string =>
  `${render("IPv4")}\n${render("IPv6")}`;

const CHAINS = {
  input: "{ type filter hook input priority 0; policy drop; }",
  forward: "{ type filter hook forward priority 0; policy drop; }",
  output: "{ type filter hook output priority 0; policy drop; }",
  postrouting: "{ type nat hook postrouting priority 100; policy accept; }",
  outgoing: "",
  allowed: "",
  refuse: "",
};

/**
 * Returns an idempotent shell script that installs the filter. Its rules are replaced atomically,
 * and its sets keep their elements.
 */
export function installFilter(network: Network, rules: readonly EgressRule[]): string {
  const { device, metric } = DEAD_END;
  const hasIPv6 = getFamilies(network).includes("IPv6");
  const routes = ["0.0.0.0/0", ...(hasIPv6 ? ["::/0"] : []), ...listHostCidrs(network)];

  return `
command -v nft >/dev/null || { echo "nft is not installed (package nftables)" >&2; exit 1; }
nft -f - <<'END'
${renderTable(network, rules)}
END
ip link show ${device} >/dev/null 2>&1 || ip link add ${device} type veth peer name ${device}-peer
ip -batch - <<'END'
link set ${device}-peer up
link set ${device} up
${routes.map((cidr) => `route replace ${cidr} dev ${device} metric ${metric}`).join("\n")}
END
echo 1 > /proc/sys/net/ipv4/ip_forward
# br_netfilter breaks NAT here. Resets would bypass it, and an IPv6 reply that crosses the bridge
# again on its way to a pod would get another port.
for setting in /proc/sys/net/bridge/bridge-nf-call-ip*tables; do
  if [ -e $setting ]; then echo 0 > $setting; fi
done
# Every refusal is reported at once, however many there are.
echo 0 > /proc/sys/net/ipv4/icmp_ratemask
${hasIPv6 ? "echo 0 > /proc/sys/net/ipv6/icmp/ratelimit" : ""}`;
}

function renderTable(network: Network, rules: readonly EgressRule[]): string {
  const chains = Object.entries(CHAINS).map(
    ([name, hook]) => `add chain ${TABLE} ${name} ${hook}\nflush chain ${TABLE} ${name}`,
  );
  const neighborDiscovery = "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept";

  return `add table ${TABLE}
${chains.join("\n")}
table ${TABLE} {
${forEachFamily(renderSets)}
  chain input {
    iifname { "lo", "nodes" } accept
    ct state established,related accept
    ${neighborDiscovery}
  }
  chain forward {
    iifname "nodes" oifname "nodes" accept
    iifname "nodes" goto outgoing
    ct state established,related accept
  }
  chain output {
    oifname { "lo", "nodes" } accept
    ${neighborDiscovery}
    goto outgoing
  }
  chain postrouting {
    oifname "uplink" masquerade
  }
  chain outgoing {
    ct state established,related oifname "uplink" accept
    ct state != new drop
    ip daddr 224.0.0.0/4 drop
    ip6 daddr { ff00::/8, fe80::/10 } drop
${rules.flatMap((rule) => renderRule(network, rule)).join("\n")}
${forEachFamily(renderResolvedRules)}
${forEachFamily(renderRecordingRules)}
    goto refuse
  }
  chain allowed {
    oifname "uplink" accept
    goto refuse
  }
  chain refuse {
    meta l4proto tcp reject with tcp reset
    reject with icmpx type admin-prohibited
  }
}`;
}

function renderSets(family: IpFamily): string {
  const { type } = FAMILIES[family];
  const resolved = `size ${MAX_RESOLVED};`;
  const blocked = `flags dynamic; size ${MAX_BLOCKED};`;
  return `
  set resolved_${family} { type ${type}; ${resolved} }
  set resolved_ports_${family} { type ${type} . inet_service; ${resolved} }
  set blocked_${family} { type ${type} . inet_proto; ${blocked} }
  set blocked_ports_${family} { type ${type} . inet_proto . inet_service; ${blocked} }`;
}

/**
 * Returns the nftables rules for an allowed destination. Names other than the host's have no rules.
 * Their addresses are added to the sets later.
 */
function renderRule(network: Network, rule: EgressRule): string[] {
  if (rule.kind === "name" && rule.name !== HOST_NAME) return [];

  const cidrs = rule.kind === "cidr" ? [rule.cidr] : listHostCidrs(network);
  const port = rule.port === undefined ? "" : `${HAS_PORT} th dport ${rule.port}`;
  return cidrs.map((cidr) => {
    const family = getIpFamily(cidr);
    const address = destination(family);
    return `    ${address} ${cidr} ${address} != ${PLACEHOLDERS[family]} ${port} goto allowed`;
  });
}

const renderResolvedRules = (family: IpFamily): string => `
    ${destination(family)} @resolved_${family} goto allowed
    ${HAS_PORT} ${destination(family)} . th dport @resolved_ports_${family} goto allowed`;

/**
 * Returns the rules that record blocked destinations. These rules have no verdict, because nftables
 * skips the rest of a rule if its set is full.
 */
function renderRecordingRules(family: IpFamily): string {
  const ofFamily = `meta nfproto ${family.toLowerCase()}`;
  const key = `${destination(family)} . meta l4proto`;
  return `
    ${ofFamily} ${HAS_PORT} add @blocked_ports_${family} { ${key} . th dport }
    ${ofFamily} meta l4proto != { tcp, udp, sctp } add @blocked_${family} { ${key} }`;
}

/** An address of an allowed name. Without a port, all protocols are allowed. */
export interface ResolvedAddress {
  address: string;
  port: number | undefined;
}

/** Returns the input for `nft -f` that lets packets pass to these addresses. */
export function allowAddresses(addresses: readonly ResolvedAddress[]): string {
  const commands = addresses.map(({ address, port }) =>
    port === undefined
      ? `add element ${TABLE} resolved_${getIpFamily(address)} { ${address} }\n`
      : `add element ${TABLE} resolved_ports_${getIpFamily(address)} { ${address} . ${port} }\n`,
  );
  return commands.join("");
}

/** The command whose output `parseBlocked` reads. */
export const LIST_FILTER = ["nft", "--json", "--numeric", "list", "table", ...TABLE.split(" ")];

export interface BlockedPacket {
  address: string;
  /** The IP protocol number. */
  protocol: number;
  /** The destination port, or 0 if the protocol has no ports. */
  port: number;
}

interface Listing {
  nftables: { set?: { name: string; elem?: { concat: [string, number, number?] }[] } }[];
}

/** Returns what the filter has refused, and whether it had to stop recording. */
export function parseBlocked(json: string): { packets: BlockedPacket[]; isFull: boolean } {
  const sets = (JSON.parse(json) as Listing).nftables
    .filter(({ set }) => set?.name.startsWith("blocked_"))
    .map(({ set }) => set?.elem ?? []);

  return {
    packets: sets
      .flat()
      .map(({ concat: [address, protocol, port = 0] }) => ({ address, protocol, port })),
    isFull: sets.some((elements) => elements.length >= MAX_BLOCKED),
  };
}
