import { countAddresses, formatCidr, type IpRange, parseCidr, rangesOverlap } from "@flotilla/base";

/**
 * Parses a CIDR such as "10.244.0.0/16".
 * @throws Error if it is invalid
 */
export function parseRange(text: string): IpRange {
  const range = parseCidr(text.trim());
  if (!range) throw new Error(`"${text}" is not a CIDR`);
  return range;
}

/**
 * The maximum number of subnets in a cluster CIDR, as upstream. An IPv6 /48 with a /64 for each
 * node reaches it.
 */
const MAX_SUBNETS = 2 ** 16;

/**
 * Divides a cluster CIDR into equal subnets, one for each node, and tracks which are allocated.
 * Invariant: a subnet is only reallocated after `release`, and the search continues after the
 * subnet allocated last.
 */
export class CidrSet {
  private readonly clusterCidr: IpRange;
  private readonly nodeMaskSize: number;
  private readonly size: number;
  private readonly taken = new Set<number>();
  private next = 0;

  /**
   * Divides the cluster CIDR into subnets for nodes.
   * @throws Error if the node mask doesn't fit the cluster CIDR, or if there are too many subnets
   */
  constructor(clusterCidr: IpRange, nodeMaskSize: number) {
    if (nodeMaskSize < clusterCidr.prefix || nodeMaskSize > clusterCidr.bits - 2) {
      throw new Error(
        `node mask /${nodeMaskSize} does not fit cluster CIDR ${formatCidr(clusterCidr)}`,
      );
    }
    this.clusterCidr = clusterCidr;
    this.nodeMaskSize = nodeMaskSize;
    this.size = 2 ** (nodeMaskSize - clusterCidr.prefix);
    if (this.size > MAX_SUBNETS) {
      throw new Error(
        `cluster CIDR ${formatCidr(clusterCidr)} has more than ${MAX_SUBNETS} subnets of /${nodeMaskSize}`,
      );
    }
  }

  /** Marks every subnet that overlaps this CIDR as allocated. */
  occupy(range: IpRange): void {
    for (const index of this.overlapping(range)) this.taken.add(index);
  }

  release(range: IpRange): void {
    for (const index of this.overlapping(range)) this.taken.delete(index);
  }

  /** Returns a free subnet, or undefined if all are allocated. */
  allocate(): IpRange | undefined {
    for (let i = 0; i < this.size; i++) {
      const index = (this.next + i) % this.size;
      if (this.taken.has(index)) continue;
      this.taken.add(index);
      this.next = (index + 1) % this.size;
      return {
        ...this.clusterCidr,
        address: this.clusterCidr.address + BigInt(index) * this.subnetSize,
        prefix: this.nodeMaskSize,
      };
    }
    return undefined;
  }

  private get subnetSize(): bigint {
    return 1n << BigInt(this.clusterCidr.bits - this.nodeMaskSize);
  }

  private *overlapping(range: IpRange): Generator<number> {
    if (!rangesOverlap(range, this.clusterCidr)) return;
    const indexOf = (address: bigint) =>
      Number((address - this.clusterCidr.address) / this.subnetSize);
    const first = range.address < this.clusterCidr.address ? 0 : indexOf(range.address);
    const last = Math.min(this.size - 1, indexOf(range.address + countAddresses(range) - 1n));
    for (let index = first; index <= last; index++) yield index;
  }
}
