import net from "node:net";
import type { NetworkInterfaceInfo } from "node:os";
import os from "node:os";
import { type IpFamily, split } from "@flotilla/base";

/** Returns all addresses of these network cards, without those that only have a meaning on one card (fe80::1). */
export const ownAddresses = (interfaces: Record<string, NetworkInterfaceInfo[] | undefined>): string[] => {
  const all = Object.values(interfaces).flatMap((list) => list ?? []);
  return [...new Set(all.map(({ address }) => address))].filter((address) => !address.startsWith("fe80:")).sort();
};

/**
 * Returns this machine's addresses that serve node ports. `nodePortAddresses` has the format of upstream's flag: CIDRs to choose
 * from, or "primary" for `nodeIP` alone; an empty list means all addresses. Service addresses are never included, although they
 * are local to every machine.
 */
export function nodePortAddresses(
  interfaces: Record<string, NetworkInterfaceInfo[] | undefined>,
  options: { nodePortAddresses: readonly string[]; serviceCIDRs: readonly string[]; nodeIP: string | undefined },
): string[] {
  const own = ownAddresses(interfaces).filter((ip) => !options.serviceCIDRs.some((cidr) => inCIDR(ip, cidr)));
  if (options.nodePortAddresses.includes("primary")) return options.nodeIP ? [options.nodeIP] : own;
  if (options.nodePortAddresses.length === 0) return own;
  return own.filter((ip) => options.nodePortAddresses.some((cidr) => inCIDR(ip, cidr)));
}

/** Whether the range `cidr` contains the address `ip`. @throws Error if `cidr` is invalid */
export function inCIDR(ip: string, cidr: string): boolean {
  const [base, bits] = split(cidr, "/");
  const family = net.isIPv6(base) ? "ipv6" : "ipv4";
  const list = new net.BlockList();
  list.addSubnet(base, Number(bits), family);
  return list.check(ip, net.isIPv6(ip) ? "ipv6" : "ipv4") && (net.isIPv6(ip) ? "ipv6" : "ipv4") === family;
}

/** Returns the addresses of the network card with the default route. @param routes contents of /proc/net/route */
export function mainAddresses(
  routes: string,
  interfaces: Record<string, NetworkInterfaceInfo[] | undefined>,
): Partial<Record<IpFamily, string>> {
  const [card = ""] = /^\S+\t0{8}\t/m.exec(routes)?.[0].split("\t") ?? [];
  const global = (interfaces[card] ?? []).filter(({ scopeid }) => !scopeid);
  return Object.fromEntries(global.toReversed().map(({ family, address }) => [family, address])); // of several addresses the first one
}

/** The IP families of this machine's own addresses. Kernels without IPv6 refuse rules for it. */
export function machineFamilies(): IpFamily[] {
  const addresses = Object.values(os.networkInterfaces()).flatMap((list) => list ?? []);
  return addresses.some((a) => a.family === "IPv6" && !a.internal && !a.scopeid) ? ["IPv4", "IPv6"] : ["IPv4"];
}
