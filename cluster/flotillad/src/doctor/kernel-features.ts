/** The optional network features of the kernel that Flotilla uses, and how to probe each. */

interface KernelFeature {
  /** What the feature is called in messages. */
  title: string;
  /** What doesn't work without it, as a full clause. */
  effect: string;
  /** The kernel modules that provide it. */
  modules: readonly string[];
  /** A shell command that succeeds if the feature works. It runs in a scratch network namespace. */
  probe: string;
}

/** Returns a command that adds an nftables table with one chain. */
const addChain = (table: string, chain: string): string =>
  `nft 'table ${table} { chain probe { ${chain}; }; }'`;

const BRIDGE_NETFILTER_IS_LOADED = "test -e /proc/sys/net/bridge/bridge-nf-call-iptables";

/**
 * kube-proxy needs br_netfilter, or else nftables for bridges. WSL 2 only has the former, as a
 * module that a container can't load itself. The first rule with iptables' match `physdev` makes
 * the kernel load it. That affects all bridges of the host, so it is the last resort.
 */
const PROBE_BRIDGE_FILTERING = `
if ${BRIDGE_NETFILTER_IS_LOADED}; then true
elif ${addChain("bridge filtering", "type filter hook prerouting priority 0")}; then
  nft add rule bridge filtering probe ether daddr set 2:0:0:0:0:1 meta pkttype set host
else iptables --append FORWARD --match physdev --physdev-is-bridged; ${BRIDGE_NETFILTER_IS_LOADED}
fi`;

/** The fault agent diverts packets with nftables' statement `fwd`, or else with tc. */
const PROBE_DIVERSION = `
${addChain("netdev diversion", "type filter hook egress device lo priority 0")} && {
  nft add rule netdev diversion probe fwd to lo || {
    tc qdisc add dev lo clsact &&
    tc filter add dev lo egress bpf bytecode '1,6 0 0 0' action mirred egress redirect dev lo
  }
}`;

/** docs/reference/kernel.md lists these features, and which desktop kernels have them. */
export const KERNEL_FEATURES = {
  veth: {
    title: "veth",
    effect: "nodes and pods have no network",
    modules: ["veth"],
    probe: "ip link add veth0 type veth peer name veth1",
  },
  bridge: {
    title: "bridge",
    effect: "nodes and pods have no network",
    modules: ["bridge"],
    probe: "ip link add bridge0 type bridge",
  },
  nat: {
    title: "nftables with NAT",
    effect: "NetworkPolicies aren't enforced, network faults fail, and pods may have no egress",
    modules: ["nf_tables", "nft_chain_nat", "nft_masq"],
    probe: addChain("ip masquerading", "type nat hook postrouting priority 100; masquerade"),
  },
  connectionTracking: {
    title: "nftables' ct",
    effect: "NetworkPolicies aren't enforced between pods, and kube-proxy's nftables mode fails",
    modules: ["nft_ct"],
    probe: addChain("ip tracking", "ct state new ct mark set 1"),
  },
  bridgeFiltering: {
    title: "filtering within bridges",
    effect: "NetworkPolicies aren't enforced between the pods of one node",
    modules: ["br_netfilter"],
    probe: PROBE_BRIDGE_FILTERING,
  },
  hash: {
    title: "nftables' jhash",
    effect: "kube-proxy's nftables mode fails, and so does `flotilla check`",
    modules: ["nft_hash"],
    probe: addChain("ip hashing", "meta mark set jhash meta random mod 2"),
  },
  reject: {
    title: "nftables' reject",
    effect: "kube-proxy's nftables mode, `flotilla check` and faults that reset connections fail",
    modules: ["nft_reject_ipv4", "nft_reject_inet"],
    probe: `${addChain("ip rejecting", "reject")} && ${addChain("inet rejecting", "reject")}`,
  },
  redirect: {
    title: "nftables' redirect",
    effect: "HTTP faults fail",
    modules: ["nft_redir"],
    probe: addChain("ip redirecting", "tcp dport 1 redirect to :2"),
  },
  diversion: {
    title: "a way to divert packets",
    effect: "DNS faults fail, and so do faults that delay, throttle or corrupt packets",
    modules: ["nft_fwd_netdev"],
    probe: PROBE_DIVERSION,
  },
  dockerNetworks: {
    title: "iptables' addrtype, conntrack and MASQUERADE",
    effect: "the nodes' Docker engines can't start",
    modules: ["nft_compat", "xt_addrtype", "xt_conntrack", "xt_MASQUERADE"],
    probe:
      "iptables -t nat -A POSTROUTING -m addrtype --src-type LOCAL -m conntrack --ctstate NEW -j MASQUERADE",
  },
  upstreamProxy: {
    title: "nftables' fib and numgen",
    effect: "the nftables mode of upstream's kube-proxy fails",
    modules: ["nft_fib_ipv4", "nft_numgen"],
    probe: addChain("ip upstream", "fib daddr type local numgen random mod 2 == 0"),
  },
} as const satisfies Record<string, KernelFeature>;

export type KernelFeatureName = keyof typeof KERNEL_FEATURES;

export const KERNEL_FEATURE_NAMES = Object.keys(KERNEL_FEATURES) as KernelFeatureName[];

/** A shell script that probes all features at once, and prints the names of the missing ones. */
export const PROBE_SCRIPT = [
  ...KERNEL_FEATURE_NAMES.map(
    (name) => `{ { ${KERNEL_FEATURES[name].probe}\n} >/dev/null || echo ${name}; } &`,
  ),
  "wait",
].join("\n");
