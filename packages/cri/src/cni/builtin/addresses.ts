import { addressAt, countAddresses, type IpRange, parseCidr } from "@flotilla/base";

/**
 * Parses the pod CIDR.
 * @throws Error unless it is a CIDR with at least four addresses
 */
export function parseSubnet(text: string): IpRange {
  const range = parseCidr(text);
  if (!range || countAddresses(range) < 4n) throw new Error(`invalid subnet "${text}"`);
  return range;
}

/** Returns the subnet's first usable address, which bridge plugins use as the gateway. */
export function getGateway(subnet: IpRange): string {
  return addressAt(subnet, 1);
}

/** Yields every allocatable address in round-robin order, starting after `last`. */
export function* candidates(subnet: IpRange, last: bigint | undefined): Generator<string> {
  const first = 2n;
  // excludes the IPv4 broadcast address
  const end = subnet.bits === 32 ? countAddresses(subnet) - 1n : countAddresses(subnet);
  const after = last === undefined ? first : last - subnet.address + 1n;
  const start = after >= first && after < end ? after : first;
  for (let n = start; n < end; n++) yield addressAt(subnet, n);
  for (let n = first; n < start; n++) yield addressAt(subnet, n);
}
