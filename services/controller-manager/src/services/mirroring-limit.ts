import type { Endpoints } from "@flotilla/api";

type Subset = NonNullable<Endpoints["subsets"]>[number];

/** Upstream's default for --mirroring-max-endpoints-per-subset. */
export const MIRRORED_PER_SUBSET = 1_000;

/**
 * Returns the subsets that are mirrored, and the number of addresses that are left out. Subsets
 * with the same ports count as one.
 */
export function limitSubsets(all: readonly Subset[]): { subsets: Subset[]; skipped: number } {
  const subsets: Subset[] = [];
  let skipped = 0;
  for (const same of Map.groupBy(all, portsKey).values()) {
    const ready = same.flatMap((subset) => subset.addresses ?? []);
    const unready = same.flatMap((subset) => subset.notReadyAddresses ?? []);
    const excess = ready.length + unready.length - MIRRORED_PER_SUBSET;
    if (excess <= 0) {
      subsets.push(...same);
      continue;
    }
    skipped += excess;
    const addresses = first(ready, MIRRORED_PER_SUBSET);
    subsets.push({
      ...same[0],
      addresses,
      notReadyAddresses: first(unready, MIRRORED_PER_SUBSET - addresses.length),
    });
  }
  return { subsets, skipped };
}

const portsKey = ({ ports = [] }: Subset): string =>
  JSON.stringify(
    ports
      .map(({ name = "", port, protocol = "TCP", appProtocol = "" }) => [
        name,
        port,
        protocol,
        appProtocol,
      ])
      .sort(),
  );

/**
 * Returns the first `count` addresses in sorted order, so that the same ones are mirrored in
 * whatever order they are written.
 */
const first = <T extends { ip: string }>(addresses: T[], count: number): T[] =>
  addresses.toSorted((a, b) => Number(a.ip > b.ip) - Number(a.ip < b.ip)).slice(0, count);
