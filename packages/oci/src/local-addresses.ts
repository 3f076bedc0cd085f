import { BlockList, isIP } from "node:net";
import type { Dial } from "./dial.ts";
import { ImageError } from "./errors.ts";

const LOCAL = new BlockList();
for (const [network, bits] of [["0.0.0.0", 8], ["127.0.0.0", 8], ["169.254.0.0", 16]] as const) LOCAL.addSubnet(network, bits, "ipv4"); // biome-ignore format: a table
LOCAL.addAddress("::", "ipv6");
LOCAL.addAddress("::1", "ipv6");
LOCAL.addSubnet("fe80::", 10, "ipv6");
// The metadata services of AWS, Google Cloud and Alibaba Cloud that aren't link-local.
LOCAL.addAddress("fd00:ec2::254", "ipv6");
LOCAL.addAddress("fd20:ce::254", "ipv6");
LOCAL.addAddress("100.100.100.200", "ipv4");

/**
 * Returns whether a URL points to a loopback or link-local address, where cloud metadata services
 * live. Such services trust any client, so a registry must not redirect there (SSRF) unless it has
 * such an address itself.
 */
export const isLocal = (url: URL): boolean => isLocalHost(getBareHost(url));

/**
 * Returns a Dial for one registry that checks where names really lead, before anything is sent. An
 * attacker's name can resolve to a local address, and so can the registry's own (DNS rebinding).
 * It rejects with an ImageError.
 */
export function guardLocalAddresses(dial: Dial, registry: URL): Dial {
  let isRegistryRemote = false;

  return async (host, port, secure) => {
    const connection = await dial(host, port, secure);
    const { peerAddress = host } = connection;

    if (!isLocalHost(peerAddress)) {
      isRegistryRemote ||= host === getBareHost(registry);
    } else if (isRegistryRemote) {
      connection.destroy();
      throw new ImageError(
        "invalid",
        `the registry ${registry.origin} leads to ${host} (${peerAddress}), which is a local address`,
      );
    }
    return connection;
  };
}

const getBareHost = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, "");

function isLocalHost(host: string): boolean {
  const version = isIP(host);
  return version === 0
    ? /(^|\.)localhost\.?$/.test(host)
    : LOCAL.check(host, version === 6 ? "ipv6" : "ipv4");
}
