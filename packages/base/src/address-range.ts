import { formatIp, type IpAddress, parseIp } from "./ip.ts";

/** An inclusive range of IP addresses of one family. */
export interface AddressRange {
  first: IpAddress;
  last: IpAddress;
}

/**
 * Parses "172.30.0.200-172.30.0.250", or a list with one such range for each IP family.
 * @throws Error if the text has another form
 */
export function parseAddressRanges(text: string): AddressRange[] {
  return text.split(",").map((range) => {
    const [first, last, ...more] = range.split("-").map((part) => parseIp(part.trim()));
    if (
      !first ||
      !last ||
      first.bits !== last.bits ||
      first.value > last.value ||
      more.length > 0
    ) {
      throw new Error(`"${range}" is not an address range such as 172.30.0.200-172.30.0.250`);
    }
    return { first, last };
  });
}

export function inAddressRange({ first, last }: AddressRange, address: string): boolean {
  const ip = parseIp(address);
  return ip?.bits === first.bits && ip.value >= first.value && ip.value <= last.value;
}

/** Returns the first address that isn't taken, or undefined if all are. */
export function firstFreeAddress(
  { first, last }: AddressRange,
  taken: ReadonlySet<string>,
): string | undefined {
  for (let { bits, value }: IpAddress = first; value <= last.value; value++) {
    const address = formatIp({ bits, value });
    if (!taken.has(address)) return address;
  }
  return undefined;
}
