import { readFileSync } from "node:fs";
import net from "node:net";
import type { NetworkInterfaceInfo } from "node:os";
import os from "node:os";
import { getIpFamily, type IpFamily, split } from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";

/** Returns all addresses of these network interfaces, except link-local ones (fe80::1). */
export const localAddresses = (
  interfaces: Record<string, NetworkInterfaceInfo[] | undefined>,
): string[] => {
  const all = Object.values(interfaces).flatMap((list) => list ?? []);
  return [...new Set(all.map(({ address }) => address))]
    .filter((address) => !address.startsWith("fe80:"))
    .sort();
};

/**
 * Returns the node's addresses that serve NodePorts. `nodePortAddresses` has the format of
 * upstream's flag: a list of CIDRs, "primary" for only `nodeIP`, or empty for all addresses.
 * Service IPs are never included, although they are local on every node.
 */
export function nodePortAddresses(
  interfaces: Record<string, NetworkInterfaceInfo[] | undefined>,
  options: {
    nodePortAddresses: readonly string[];
    serviceCIDRs: readonly string[];
    nodeIP: string | undefined;
  },
): string[] {
  const addresses = localAddresses(interfaces).filter(
    (ip) => !options.serviceCIDRs.some((cidr) => inCIDR(ip, cidr)),
  );
  if (options.nodePortAddresses.includes("primary")) {
    return options.nodeIP ? [options.nodeIP] : addresses;
  }
  if (options.nodePortAddresses.length === 0) return addresses;
  return addresses.filter((ip) => options.nodePortAddresses.some((cidr) => inCIDR(ip, cidr)));
}

/**
 * Returns whether the range `cidr` contains the address `ip`.
 * @throws Error if `cidr` is invalid
 */
export function inCIDR(ip: string, cidr: string): boolean {
  const [base, bits] = split(cidr, "/");
  const family = net.isIPv6(base) ? "ipv6" : "ipv4";
  const list = new net.BlockList();
  list.addSubnet(base, Number(bits), family);
  return (
    list.check(ip, net.isIPv6(ip) ? "ipv6" : "ipv4") &&
    (net.isIPv6(ip) ? "ipv6" : "ipv4") === family
  );
}

/** An interface, as `ip -json address` prints it. */
interface Link {
  ifname: string;
  addr_info: { local: string; scope: string }[];
}

/**
 * Returns the addresses of the interface with the default route. One that lo has too is preferred,
 * because routes with that source address outlast the interface. A node in a container has its own
 * address on both, next to one of Docker's.
 */
export async function readMainAddresses(): Promise<Partial<Record<IpFamily, string>>> {
  // os.networkInterfaces() omits an interface without a carrier, and the kernel can take a second
  // to report a new interface's carrier.
  const links: Link[] = JSON.parse(await run(["ip", "-json", "address"]));
  const listAddresses = (name: string | undefined) =>
    (links.find(({ ifname }) => ifname === name)?.addr_info ?? [])
      .filter(({ scope }) => scope !== "link")
      .map(({ local }) => local);

  const device = /^(\S+)\t0{8}\t/m.exec(readFileSync("/proc/net/route", "utf8"))?.[1];
  const addresses = listAddresses(device);
  const stable = addresses.filter((address) => listAddresses("lo").includes(address));

  // The first address of each family wins.
  return Object.fromEntries(
    [...stable, ...addresses].toReversed().map((address) => [getIpFamily(address), address]),
  );
}

/** Returns the IP families of the node's addresses. Kernels without IPv6 reject IPv6 rules. */
export function nodeFamilies(): IpFamily[] {
  const addresses = Object.values(os.networkInterfaces()).flatMap((list) => list ?? []);
  return addresses.some((a) => a.family === "IPv6" && !a.internal && !a.scopeid)
    ? ["IPv4", "IPv6"]
    : ["IPv4"];
}
