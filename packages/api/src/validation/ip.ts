/** Checks the IP addresses and networks in API objects. */
import { beforeFirst, formatIp, type IpRange, parseCidr, parseIp, rangeIncludes } from "@flotilla/base";

const INVALID_IP = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
const INVALID_CIDR = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";

/** Removes leading zeros. Some programs read 010.0.0.1 as 10.0.0.1, and others as 8.0.0.1, because a leading 0 can mean octal. */
export const withoutZeros = (text: string): string => text.replace(/(?<![\da-f])0+(?=\d+(?:\.|$))/gi, "");
const isMapped = (text: string): boolean => (parseIp(text)?.value ?? 0n) >> 32n === 0xffffn && text.includes(":");

/**
 * Returns what is wrong with an address (KEP-4858). Before Kubernetes 1.36, addresses were accepted that some programs read
 * differently. Report these errors by FieldErrors.invalidIfNew, so that objects with such addresses can still be changed.
 */
export function ipErrors(text: string): string[] {
  if (!parseIp(text)) return [parseIp(withoutZeros(text)) ? "must not have leading 0s" : INVALID_IP];
  return isMapped(text) ? ["must not be an IPv4-mapped IPv6 address"] : [];
}

/** Returns what is wrong with a network. It must not have bits after its prefix. */
export function cidrErrors(text: string): string[] {
  const network = parseCidr(text);
  const [ip = "", prefix = ""] = text.split("/");
  if (!network || /^0\d/.test(prefix)) {
    const plain = parseCidr(`${withoutZeros(ip)}/${prefix.replace(/^0+(?=\d)/, "")}`) && text.split("/").length === 2;
    return [plain ? "must not have leading 0s in IP or prefix length" : INVALID_CIDR];
  }
  if (isMapped(ip)) return ["must not have an IPv4-mapped IPv6 address"];
  return parseIp(ip)?.value === network.address ? [] : ["must not have bits set beyond the prefix length"];
}

/** Returns what is wrong with the address of a network card, which has the length of its network's prefix behind it. */
export function interfaceAddressErrors(text: string): string[] {
  const ip = beforeFirst(text, "/");
  if (!parseCidr(text)) return ["must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)"];
  const canonical = `${formatIp(parseIp(ip)!)}/${Number(text.split("/")[1])}`;
  return text === canonical ? [] : [`must be in canonical form (${JSON.stringify(canonical)})`];
}

const SPECIAL: readonly [networks: string[], problem: string][] = [
  [["0.0.0.0/32", "::/128"], "may not be unspecified (0.0.0.0 or ::)"],
  [["127.0.0.0/8", "::1/128"], "may not be in the loopback range (127.0.0.0/8, ::1/128)"],
  [["169.254.0.0/16", "fe80::/10"], "may not be in the link-local range (169.254.0.0/16, fe80::/10)"],
  [["224.0.0.0/24", "ff02::/16"], "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)"],
];

/**
 * Returns errors for addresses that a service must not send traffic to, because they mean the node itself or are only
 * reachable for its neighbours.
 */
export function specialIpErrors(text: string): string[] {
  const ip = parseIp(text);
  if (!ip) return ["must be a valid IP address"];
  return SPECIAL.filter(([networks]) => networks.some((network) => rangeIncludes(parseCidr(network)!, ip))).map(([, problem]) => problem);
}

/** Returns whether `inner` is a part of `outer` and smaller than it. */
export function isStrictSubset(inner: IpRange, outer: IpRange): boolean {
  return inner.prefix > outer.prefix && rangeIncludes(outer, { bits: inner.bits, value: inner.address });
}
