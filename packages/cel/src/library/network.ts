/** Kubernetes' functions for IP addresses and CIDR ranges (netip.Addr and netip.Prefix in Go). */
import { beforeFirst, formatIp, parseIp } from "@flotilla/base";
import { EvaluationError } from "../errors.ts";
import { fn, type Library, method } from "../functions.ts";
import { Opaque } from "../values.ts";

const IP = "net.IP";
const CIDR = "net.CIDR";

interface Address {
  family: 4 | 6;
  bits: bigint;
}

class IpValue extends Opaque {
  override readonly typeName = IP;
  readonly address: Address;
  constructor(address: Address) {
    super();
    this.address = address;
  }
  override equals(other: Opaque): boolean {
    return (
      other instanceof IpValue &&
      other.address.family === this.address.family &&
      other.address.bits === this.address.bits
    );
  }
}

class CidrValue extends Opaque {
  override readonly typeName = CIDR;
  readonly address: Address;
  readonly prefix: number;
  constructor(address: Address, prefix: number) {
    super();
    this.address = address;
    this.prefix = prefix;
  }
  override equals(other: Opaque): boolean {
    return (
      other instanceof CidrValue &&
      other.prefix === this.prefix &&
      other.address.family === this.address.family &&
      other.address.bits === this.address.bits
    );
  }
}

const width = ({ family }: Address): number => (family === 4 ? 32 : 128);

/** Parses an address. As in upstream, zones and IPv4-mapped addresses are invalid. */
function parseAddress(text: string): Address | undefined {
  const ip = parseIp(text);
  if (!ip || (ip.bits === 128 && ip.value >> 32n === 0xffffn)) return undefined;
  return { family: ip.bits === 32 ? 4 : 6, bits: ip.value };
}

const PREFIX_LENGTH = /^(0|[1-9]\d{0,2})$/;

/** Parses a range such as "10.0.0.0/8". Returns undefined if it is invalid. */
function parseCidr(text: string): CidrValue | undefined {
  const slash = text.lastIndexOf("/");
  if (slash < 0) return undefined;
  const address = parseAddress(text.slice(0, slash));
  const length = text.slice(slash + 1);
  if (!address || !PREFIX_LENGTH.test(length) || Number(length) > width(address)) return undefined;
  return new CidrValue(address, Number(length));
}

/** Returns the message of Go's netip for a range that `parseCidr` has rejected. */
function explainInvalidCidr(text: string): string {
  const slash = text.lastIndexOf("/");
  if (slash < 0) return "no '/'";
  const address = text.slice(0, slash);
  const length = text.slice(slash + 1);
  if (!parseAddress(address)) return `ParseAddr(${JSON.stringify(address)}): unable to parse IP`;
  if (!PREFIX_LENGTH.test(length)) return `bad bits after slash: ${JSON.stringify(length)}`;
  return "prefix length out of range";
}

function ip(text: string): IpValue {
  const address = parseAddress(text);
  const quoted = JSON.stringify(text);
  if (!address && parseIp(text)) {
    throw new EvaluationError(`IPv4-mapped IPv6 address ${quoted} is not allowed`);
  }
  if (!address && parseIp(beforeFirst(text, "%"))?.bits === 128) {
    throw new EvaluationError(`IP address ${quoted} with zone value is not allowed`);
  }
  if (!address) {
    throw new EvaluationError(
      `IP Address ${quoted} parse error during conversion from string: ParseAddr(${quoted}): unable to parse IP`,
    );
  }
  return new IpValue(address);
}

function cidr(text: string): CidrValue {
  const range = parseCidr(text);
  if (range) return range;
  const problem = explainInvalidCidr(text);
  throw new EvaluationError(
    `network address parse error during conversion from string: netip.ParsePrefix(${JSON.stringify(text)}): ${problem}`,
  );
}

const addressText = (address: Address): string =>
  formatIp({ bits: address.family === 4 ? 32 : 128, value: address.bits });

function inRange(address: Address, range: string): boolean {
  const { address: base, prefix } = cidr(range);
  return base.family === address.family && masked(address, prefix) === masked(base, prefix);
}

const masked = (address: Address, prefix: number): bigint =>
  address.bits >> BigInt(width(address) - prefix);
const isIn = (address: Address, ...ranges: string[]): boolean =>
  ranges.some((range) => inRange(address, range));

function containsIp(range: CidrValue, { address }: IpValue): boolean {
  return (
    range.address.family === address.family &&
    masked(address, range.prefix) === masked(range.address, range.prefix)
  );
}

const containsCidr = (outer: CidrValue, inner: CidrValue): boolean =>
  outer.prefix <= inner.prefix && containsIp(outer, new IpValue(inner.address));

function networkAddress({ address, prefix }: CidrValue): Address {
  return {
    family: address.family,
    bits: masked(address, prefix) << BigInt(width(address) - prefix),
  };
}

export const NETWORK: Library = [
  fn("ip", `string -> ${IP}`, ([text]) => ip(text)),
  fn("isIP", "string -> bool", ([text]) => parseAddress(text) !== undefined),
  fn("ip.isCanonical", "string -> bool", ([text]) => addressText(ip(text).address) === text),
  method("family", `${IP} -> int`, ([{ address }]) => BigInt(address.family)),
  method("isUnspecified", `${IP} -> bool`, ([{ address }]) => address.bits === 0n),
  method("isLoopback", `${IP} -> bool`, ([{ address }]) => isIn(address, "127.0.0.0/8", "::1/128")),
  method(
    "isLinkLocalMulticast",
    `${IP} -> bool`,
    ([{ address }]) =>
      isIn(address, "224.0.0.0/24") ||
      (address.family === 6 && ((address.bits >> 112n) & 0xff0fn) === 0xff02n),
  ),
  method("isLinkLocalUnicast", `${IP} -> bool`, ([{ address }]) =>
    isIn(address, "169.254.0.0/16", "fe80::/10"),
  ),
  method("isGlobalUnicast", `${IP} -> bool`, ([{ address }]) => {
    const other = isIn(
      address,
      "127.0.0.0/8",
      "::1/128",
      "224.0.0.0/4",
      "ff00::/8",
      "169.254.0.0/16",
      "fe80::/10",
      "255.255.255.255/32",
    );
    return address.bits !== 0n && !other;
  }),
  fn("cidr", `string -> ${CIDR}`, ([text]) => cidr(text)),
  fn("isCIDR", "string -> bool", ([text]) => parseCidr(text) !== undefined),
  method("containsIP", `${CIDR}, ${IP} -> bool`, ([range, address]) => containsIp(range, address)),
  method("containsIP", `${CIDR}, string -> bool`, ([range, text]) => containsIp(range, ip(text))),
  method("containsCIDR", `${CIDR}, ${CIDR} -> bool`, ([outer, inner]) =>
    containsCidr(outer, inner),
  ),
  method("containsCIDR", `${CIDR}, string -> bool`, ([outer, text]) =>
    containsCidr(outer, cidr(text)),
  ),
  method("ip", `${CIDR} -> ${IP}`, ([{ address }]) => new IpValue(address)),
  method(
    "masked",
    `${CIDR} -> ${CIDR}`,
    ([range]) => new CidrValue(networkAddress(range), range.prefix),
  ),
  method("prefixLength", `${CIDR} -> int`, ([{ prefix }]) => BigInt(prefix)),
  fn("string", `${IP} -> string`, ([{ address }]) => addressText(address)),
  fn("string", `${CIDR} -> string`, ([{ address, prefix }]) => `${addressText(address)}/${prefix}`),
];
