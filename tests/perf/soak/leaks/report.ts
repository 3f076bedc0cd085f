import type { CollectionGrowth } from "./collection-growth.ts";
import { type Growth, table } from "./growth.ts";

const MAX_ROWS = 25;

/** Says what leaks, and what has grown most within the limits. */
export function formatReport(
  growths: readonly Growth[],
  collections: readonly CollectionGrowth[],
  interrupted: readonly string[],
): string {
  const leaks = growths.filter((growth) => growth.leaks);
  const others = growths
    .filter((growth) => !growth.leaks && growth.perThousand > 0)
    .slice(0, MAX_ROWS);
  const count = leaks.length + collections.length;
  const withoutLeaks = interrupted.length > 0 ? "INCONCLUSIVE" : "NOTHING LEAKS";
  return [
    count === 0 ? withoutLeaks : count === 1 ? "1 LEAK" : `${count} LEAKS`,
    ...interrupted.map((name) => `${name} has exited or doesn't respond`),
    ...(leaks.length > 0 ? ["", table(leaks)] : []),
    ...(collections.length > 0 ? ["", "Collections in memory that grow:"] : []),
    ...collections.map(
      ({ process, kind, sizes, sample }) =>
        `${process}: ${kind} with ${sizes.join(", then ")} entries; newest: ${sample}`,
    ),
    ...(others.length > 0 ? ["", "Within the limits:", table(others)] : []),
    "",
  ].join("\n");
}
