import { readFileSync, writeFileSync } from "node:fs";
import os from "node:os";
import type { Node } from "@flotilla/api";
import { formatCidr, getIpFamily, mustParseCidr } from "@flotilla/base";
import { inCIDR } from "./node-addresses.ts";

/** A pod bridge: its pod CIDR and its MAC address. */
export interface Bridge {
  range: string;
  mac: string;
}

/** The kernel has one setting for each IP family. */
const BRIDGE_NF_SYSCTLS = ["iptables", "ip6tables"].map(
  (name) => `/proc/sys/net/bridge/bridge-nf-call-${name}`,
);

/**
 * Tries to enable bridge-nf-call-iptables, which passes bridged packets to the IP hooks and
 * requires br_netfilter. The sysctls are per network namespace.
 */
function enableBridgeNetfilter(): boolean {
  try {
    for (const file of BRIDGE_NF_SYSCTLS) {
      if (readFileSync(file, "utf8").trim() !== "1") writeFileSync(file, "1");
    }
    return true;
  } catch {
    // without the module there is no such file, and in a container it may be read-only
    return false;
  }
}

/**
 * Returns the bridges whose traffic must be redirected to reach the IP hooks: the interfaces with
 * an address in the node's pod CIDR.
 */
export function podBridges(node: Node | undefined): Bridge[] {
  if (enableBridgeNetfilter()) return [];
  const ranges = node?.spec?.podCIDRs ?? (node?.spec?.podCIDR ? [node.spec.podCIDR] : []);
  const bridges: Bridge[] = [];
  for (const addresses of Object.values(os.networkInterfaces())) {
    for (const { address, cidr, mac } of addresses ?? []) {
      const inPodCidr = ranges.some((range) => inCIDR(address, range));
      if (inPodCidr && cidr) bridges.push({ range: formatCidr(mustParseCidr(cidr)), mac });
    }
  }
  return bridges;
}

/**
 * Returns the rule that redirects bridged pod-to-pod packets through the node's IP stack.
 * @param condition an additional nftables match expression
 */
export function redirectRule({ range, mac }: Bridge, condition = ""): string {
  const ip = getIpFamily(range) === "IPv4" ? "ip" : "ip6";
  return `${ip} saddr ${range} ${ip} daddr ${range} ${condition}ether daddr set ${mac} meta pkttype set host accept`;
}
