import { readFileSync, writeFileSync } from "node:fs";
import os from "node:os";
import type { Node } from "@flotilla/api";
import { formatCidr, mustParseCidr } from "@flotilla/base";
import { inCIDR } from "./node-addresses.ts";

/** A pod bridge: its name, its pod CIDR and its MAC address. */
export interface Bridge {
  name: string;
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
export function enableBridgeNetfilter(): boolean {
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

/** Returns the interfaces with an address in the node's pod CIDRs, once for each such address. */
export function listPodBridges(node: Node | undefined): Bridge[] {
  const ranges = node?.spec?.podCIDRs ?? (node?.spec?.podCIDR ? [node.spec.podCIDR] : []);
  const bridges: Bridge[] = [];
  for (const [name, addresses] of Object.entries(os.networkInterfaces())) {
    for (const { address, cidr, mac } of addresses ?? []) {
      const inPodCidr = ranges.some((range) => inCIDR(address, range));
      if (inPodCidr && cidr) bridges.push({ name, range: formatCidr(mustParseCidr(cidr)), mac });
    }
  }
  return bridges;
}
