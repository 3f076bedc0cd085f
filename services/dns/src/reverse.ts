import { formatIp, parseIp } from "@flotilla/base";

/**
 * Returns the address that a name under in-addr.arpa or ip6.arpa stands for, or undefined for any
 * other name.
 */
export function addressOfReverse(name: string): string | undefined {
  if (name.endsWith(".in-addr.arpa")) {
    const address = name.slice(0, -".in-addr.arpa".length).split(".").reverse().join(".");
    return parseIp(address)?.bits === 32 ? address : undefined;
  }
  if (!name.endsWith(".ip6.arpa")) return undefined;
  const nibbles = name.slice(0, -".ip6.arpa".length).split(".").reverse();
  if (nibbles.length !== 32 || !nibbles.every((n) => /^[0-9a-f]$/.test(n))) return undefined;
  return formatIp({ bits: 128, value: BigInt(`0x${nibbles.join("")}`) });
}

/**
 * Parses a dashed IP: "10-244-1-5" is 10.244.1.5 and "fd00--5" is fd00::5. Returns undefined if it
 * is invalid.
 */
export function addressOfDashed(label: string): string | undefined {
  if (!/^[0-9a-f-]+$/.test(label)) return undefined;
  const ip = parseIp(label.replaceAll("-", ".")) ?? parseIp(label.replaceAll("-", ":"));
  return ip && formatIp(ip);
}
