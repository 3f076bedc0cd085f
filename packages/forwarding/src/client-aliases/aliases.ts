import {
  formatCidr,
  formatIp,
  getIpFamily,
  type IpAddress,
  type IpFamily,
  type IpRange,
  mustParseCidr,
  parseCidr,
  parseIp,
  rangeIncludes,
} from "@flotilla/base";

/**
 * The alias CIDRs. No host has an address in them: IPv4 class E, and an IPv6 block reserved by the
 * IETF.
 */
export const ALIASES: Record<IpFamily, string> = { IPv4: "240.0.0.0/4", IPv6: "100::/16" };

/**
 * An alias is the address with its leading `length` bits replaced by `value`. Keyed by address size
 * in bits.
 */
const PREFIX = { 32: { length: 4, value: 0xfn }, 128: { length: 16, value: 0x100n } };

/**
 * Returns a client's alias: 250.244.1.5 for 10.244.1.5, and 100:10::5 for fd00:10::5. Returns
 * undefined for addresses without an alias, such as loopback (127.0.0.1) and link-local (fe80::1)
 * ones.
 */
export function getAlias(client: string): string | undefined {
  const address = parseIp(client);
  if (!address || LOCAL.some((range) => rangeIncludes(range, address))) return undefined;
  return formatIp(replacePrefix(address));
}

/** Maps a CIDR to the CIDR of its aliases. */
export function getAliasRange({ bits, address, prefix }: IpRange): IpRange {
  return { bits, prefix, address: replacePrefix({ bits, value: address }).value };
}

/** Returns whether every address in a CIDR has an alias, and none is an alias itself. */
export function canHaveAliases(range: string): boolean {
  const parsed = parseCidr(range);
  const aliases = mustParseCidr(ALIASES[getIpFamily(range)]);
  return (
    parsed !== undefined &&
    parsed.prefix >= aliases.prefix &&
    formatCidr(getAliasRange(parsed)) !== formatCidr(parsed)
  );
}

function replacePrefix({ bits, value }: IpAddress): IpAddress {
  const { length, value: head } = PREFIX[bits];
  const rest = BigInt(bits - length);
  return { bits, value: (head << rest) | (value & ((1n << rest) - 1n)) };
}

const LOCAL = [
  "127.0.0.0/8",
  "169.254.0.0/16",
  "240.0.0.0/4",
  "::/16",
  "100::/16",
  "fe80::/10",
].map((range) => mustParseCidr(range));
