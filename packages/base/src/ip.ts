/** IPv4 and IPv6 addresses and CIDRs as integers. */
export type IpFamily = "IPv4" | "IPv6";

export interface IpAddress {
  /** 32 for IPv4, 128 for IPv6. */
  readonly bits: 32 | 128;
  readonly value: bigint;
}

export interface IpRange {
  readonly bits: 32 | 128;
  /** The network address. */
  readonly address: bigint;
  /** The prefix length: 12 for 10.96.0.0/12. */
  readonly prefix: number;
}

const IPV4 = /^(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3}$/;

/** Returns the address as a number, or undefined if the text is not an IP address. */
export function parseIp(text: string): IpAddress | undefined {
  if (IPV4.test(text)) {
    return {
      bits: 32,
      value: BigInt(text.split(".").reduce((sum, part) => sum * 256 + Number(part), 0)),
    };
  }
  const groups = text.includes(":") ? ipv6Groups(text) : undefined;
  return (
    groups && { bits: 128, value: groups.reduce((sum, group) => (sum << 16n) | BigInt(group), 0n) }
  );
}

function ipv6Groups(text: string): number[] | undefined {
  const halves = text.split("::");
  if (halves.length > 2) return undefined;
  const [head = [], tail] = halves.map((half) => (half === "" ? [] : half.split(":")));
  const last = tail ?? head;
  // The end may be an IPv4 address: ::ffff:10.0.0.1.
  const embedded = last.at(-1);
  if (embedded?.includes(".")) {
    if (!IPV4.test(embedded)) return undefined;
    const [a, b, c, d] = embedded.split(".").map(Number) as [number, number, number, number];
    last.splice(-1, 1, (a * 256 + b).toString(16), (c * 256 + d).toString(16));
  }
  const count = head.length + (tail?.length ?? 0);
  if (tail ? count > 7 : count !== 8) return undefined;
  const all = [...head, ...Array.from({ length: 8 - count }, () => "0"), ...(tail ?? [])];
  return all.every((group) => /^[0-9a-fA-F]{1,4}$/.test(group))
    ? all.map((group) => Number.parseInt(group, 16))
    : undefined;
}

/** Formats an address. IPv6 addresses get the only form that RFC 5952 allows: fd00::1. */
export function formatIp({ bits, value }: IpAddress): string {
  if (bits === 32) return [24n, 16n, 8n, 0n].map((shift) => (value >> shift) & 255n).join(".");
  const text = [112n, 96n, 80n, 64n, 48n, 32n, 16n, 0n]
    .map((shift) => ((value >> shift) & 0xffffn).toString(16))
    .join(":");
  // "::" stands for the longest run of zeros, and for the first of them if several are equally
  // long.
  const runs = [...text.matchAll(/(?<![0-9a-f])0(?::0)+(?![0-9a-f])/g)];
  const [longest] = runs.sort((a, b) => b[0].length - a[0].length || a.index - b.index);
  if (!longest) return text;
  return `${text.slice(0, longest.index).replace(/:$/, "")}::${text.slice(longest.index + longest[0].length).replace(/^:/, "")}`;
}

/** Returns the 4 or 16 bytes of an address in network byte order. */
export const ipToBytes = ({ bits, value }: IpAddress): Uint8Array =>
  Uint8Array.from({ length: bits / 8 }, (_, at) =>
    Number((value >> BigInt(bits - 8 * (at + 1))) & 255n),
  );

/** Returns the IP family of an address or a CIDR. */
export const getIpFamily = (text: string): IpFamily => (text.includes(":") ? "IPv6" : "IPv4");

/** Formats a hostname or an address for use in a URL: "10.0.0.1", "[fd00::1]". */
export const urlHost = (host: string): string => (host.includes(":") ? `[${host}]` : host);

/** Works like Go's net.JoinHostPort: "10.0.0.1:80", "[fd00::1]:80". */
export const joinHostPort = (host: string, port: number): string => `${urlHost(host)}:${port}`;

/**
 * Parses "10.96.0.0/12" or "fd00::/64". Host bits are masked off, as in "10.96.3.4/12". Returns
 * undefined if the text is not a CIDR.
 */
export function parseCidr(text: string): IpRange | undefined {
  const [ip = "", prefix = "", ...more] = text.split("/");
  const parsed = parseIp(ip);
  if (!parsed || more.length > 0 || !/^\d{1,3}$/.test(prefix) || Number(prefix) > parsed.bits) {
    return undefined;
  }
  const host = BigInt(parsed.bits - Number(prefix));
  return { bits: parsed.bits, address: (parsed.value >> host) << host, prefix: Number(prefix) };
}

/**
 * Works like `parseCidr`, for constants and validated input (Go's netip.MustParsePrefix).
 * @throws Error if the CIDR is invalid
 */
export function mustParseCidr(text: string): IpRange {
  const range = parseCidr(text);
  if (!range) throw new Error(`invalid CIDR address: ${text}`);
  return range;
}

export const formatCidr = ({ bits, address, prefix }: IpRange): string =>
  `${formatIp({ bits, value: address })}/${prefix}`;

/** Returns the number of addresses in a CIDR. */
export const countAddresses = ({ bits, prefix }: IpRange): bigint => 1n << BigInt(bits - prefix);

/** Returns the nth address of a CIDR; 0 is the network address. */
export const addressAt = ({ bits, address }: IpRange, n: number | bigint): string =>
  formatIp({ bits, value: address + BigInt(n) });

export const rangeIncludes = (range: IpRange, { bits, value }: IpAddress): boolean =>
  bits === range.bits && value >= range.address && value < range.address + countAddresses(range);

export const rangesOverlap = (a: IpRange, b: IpRange): boolean =>
  a.bits === b.bits &&
  a.address < b.address + countAddresses(b) &&
  b.address < a.address + countAddresses(a);
