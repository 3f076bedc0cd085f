import { isIPv6Only, type Network } from "@flotilla/cluster-spec";

/** A NAT rule, in both nft and iptables syntax. */
export interface NatRule {
  chain: "prerouting" | "output" | "postrouting";
  nft: string;
  iptables: string;
}

const PRIORITY: Record<NatRule["chain"], number> = {
  prerouting: -100,
  output: -100,
  postrouting: 100,
};

/**
 * Returns an idempotent shell script that installs these rules in one of our network namespaces,
 * with nft or iptables. Without either tool it does nothing: the cluster works, but pods have no
 * egress.
 */
export function natScript(rules: readonly NatRule[]): string {
  const chains = [...new Set(rules.map(({ chain }) => chain))].map((chain) => {
    const chainRules = rules.filter((rule) => rule.chain === chain).map(({ nft }) => `    ${nft}`);
    return `  chain ${chain} {\n    type nat hook ${chain} priority ${PRIORITY[chain]}; policy accept;\n${chainRules.join("\n")}\n  }`;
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

/** The interface through which Service traffic reaches kube-proxy's namespace. */
const SERVICE_LINK = "services0";

/**
 * Masquerades IPv4 traffic that leaves the pod CIDR, because only nodes have routes to pods.
 * Traffic to kube-proxy keeps the pod's source address: NetworkPolicies and session affinity depend
 * on it, and endpoints see it too.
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
