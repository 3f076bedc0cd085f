import { BlockList, isIP } from "node:net";

const LOCAL = new BlockList();
for (const [network, bits] of [["0.0.0.0", 8], ["127.0.0.0", 8], ["169.254.0.0", 16]] as const) LOCAL.addSubnet(network, bits, "ipv4"); // biome-ignore format: a table
LOCAL.addAddress("::", "ipv6");
LOCAL.addAddress("::1", "ipv6");
LOCAL.addSubnet("fe80::", 10, "ipv6");

/**
 * Whether a URL points to a loopback or link-local address, where cloud metadata services live.
 * Such services trust any client, so a registry must not redirect there (SSRF) unless it has such
 * an address itself.
 */
export function isLocal({ hostname }: URL): boolean {
  const host = hostname.replace(/^\[|\]$/g, "");
  const version = isIP(host);
  return version === 0
    ? /(^|\.)localhost\.?$/.test(host)
    : LOCAL.check(host, version === 6 ? "ipv6" : "ipv4");
}
