import { isIPv6Only, type Network } from "@flotilla/cluster-spec";

/** A rule for translating addresses, in the languages of both tools. */
export interface NatRule {
  chain: "prerouting" | "output" | "postrouting";
  nft: string;
  iptables: string;
}

const PRIORITY: Record<NatRule["chain"], number> = { prerouting: -100, output: -100, postrouting: 100 };

/**
 * A script for sh that sets these rules in a network namespace of our own, by nft or iptables. It may run again at any time.
 * Without either tool it does nothing: the cluster works, but its pods reach nothing outside.
 */
export function natScript(rules: readonly NatRule[]): string {
  const chains = [...new Set(rules.map(({ chain }) => chain))].map((chain) => {
    const own = rules.filter((rule) => rule.chain === chain).map(({ nft }) => `    ${nft}`);
    return `  chain ${chain} {\n    type nat hook ${chain} priority ${PRIORITY[chain]}; policy accept;\n${own.join("\n")}\n  }`;
  });
  const commands = rules.map(({ chain, iptables }) => {
    const rule = `${chain.toUpperCase()} ${iptables}`;
    return `  iptables -w -t nat -C ${rule} 2>/dev/null || iptables -w -t nat -A ${rule} || true`;
  });
  return `
if command -v nft >/dev/null; then
  nft -f - <<'RULES' || true
table ip flotilla
delete table ip flotilla
table ip flotilla {
${chains.join("\n")}
}
RULES
elif command -v iptables >/dev/null; then
${commands.join("\n")}
fi`;
}

/** The network card that leads to kube-proxy's namespace for the addresses of Services. */
const SERVICE_LINK = "services0";

/**
 * Pods leave their machine with the machine's IPv4 address, because only machines of the cluster know the way to pods. kube-proxy must see
 * the pods' own addresses: NetworkPolicies and session affinity depend on them, and endpoints see them, too.
 */
export function masqueradePods(network: Network): string {
  if (isIPv6Only(network)) return "";
  const { podSubnet } = network;
  return natScript([
    {
      chain: "postrouting",
      nft: `ip saddr ${podSubnet} ip daddr != ${podSubnet} oifname != "${SERVICE_LINK}" masquerade`,
      iptables: `-s ${podSubnet} ! -d ${podSubnet} ! -o ${SERVICE_LINK} -j MASQUERADE`,
    },
  ]);
}
