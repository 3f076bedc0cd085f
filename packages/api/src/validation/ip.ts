/** Validates the IPs and CIDRs in API objects. */
import {
  beforeFirst,
  formatIp,
  type IpRange,
  parseCidr,
  parseIp,
  rangeIncludes,
} from "@flotilla/base";

const INVALID_IP = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
const INVALID_CIDR = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";

/**
 * Removes leading zeros. Some parsers read 010.0.0.1 as 10.0.0.1, and others as 8.0.0.1, because a
 * leading 0 can mean octal.
 */
export const withoutZeros = (text: string): string =>
  text.replace(/(?<![\da-f])0+(?=\d+(?:\.|$))/gi, "");
const isMapped = (text: string): boolean =>
  (parseIp(text)?.value ?? 0n) >> 32n === 0xffffn && text.includes(":");

/**
 * Validates an IP (KEP-4858). Before Kubernetes 1.36, ambiguous forms were accepted. Report these
 * errors with FieldErrors.invalidIfNew, so that objects with such IPs can still be updated.
 */
export function ipErrors(text: string): string[] {
  if (!parseIp(text)) {
    return [parseIp(withoutZeros(text)) ? "must not have leading 0s" : INVALID_IP];
  }
  return isMapped(text) ? ["must not be an IPv4-mapped IPv6 address"] : [];
}

/** Validates a CIDR. It must not have bits set beyond the prefix length. */
export function cidrErrors(text: string): string[] {
  const network = parseCidr(text);
  const [ip = "", prefix = ""] = text.split("/");
  if (!network || /^0\d/.test(prefix)) {
    const plain =
      parseCidr(`${withoutZeros(ip)}/${prefix.replace(/^0+(?=\d)/, "")}`) &&
      text.split("/").length === 2;
    return [plain ? "must not have leading 0s in IP or prefix length" : INVALID_CIDR];
  }
  if (isMapped(ip)) return ["must not have an IPv4-mapped IPv6 address"];
  return parseIp(ip)?.value === network.address
    ? []
    : ["must not have bits set beyond the prefix length"];
}

/** Validates a network interface address: an IP followed by its subnet's prefix length. */
export function interfaceAddressErrors(text: string): string[] {
  const ip = parseIp(beforeFirst(text, "/"));
  if (!ip || !parseCidr(text)) {
    return ["must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)"];
  }
  const canonical = `${formatIp(ip)}/${Number(text.split("/")[1])}`;
  return text === canonical ? [] : [`must be in canonical form (${JSON.stringify(canonical)})`];
}

const SPECIAL: readonly [networks: string[], problem: string][] = [
  [["0.0.0.0/32", "::/128"], "may not be unspecified (0.0.0.0 or ::)"],
  [["127.0.0.0/8", "::1/128"], "may not be in the loopback range (127.0.0.0/8, ::1/128)"],
  [
    ["169.254.0.0/16", "fe80::/10"],
    "may not be in the link-local range (169.254.0.0/16, fe80::/10)",
  ],
  [
    ["224.0.0.0/24", "ff02::/16"],
    "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)",
  ],
];
const SPECIAL_RANGES = SPECIAL.flatMap(([networks, problem]) =>
  networks.map((network) => ({ range: parseCidr(network)!, problem })),
);

/**
 * Returns errors for IPs that a Service must not send traffic to: unspecified, loopback and
 * link-local addresses.
 */
export function specialIpErrors(text: string): string[] {
  const ip = parseIp(text);
  if (!ip) return ["must be a valid IP address"];
  return SPECIAL_RANGES.filter(({ range }) => rangeIncludes(range, ip)).map(
    ({ problem }) => problem,
  );
}

/** Returns whether `inner` is a strict subset of `outer`. */
export function isStrictSubset(inner: IpRange, outer: IpRange): boolean {
  return (
    inner.prefix > outer.prefix && rangeIncludes(outer, { bits: inner.bits, value: inner.address })
  );
}
