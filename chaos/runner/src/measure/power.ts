import type { Impact } from "./verdict.ts";

/**
 * Describes what the power failures among these faults did to data that wasn't synced. Returns
 * undefined if there were none.
 */
export function unsyncedWrites(
  impacts: readonly Impact[],
): { wereLost: "all" | "some" | "none"; text: string } | undefined {
  const failures = impacts.filter(({ effect }) => effect.startsWith("powered off "));
  if (failures.length === 0) return undefined;
  // flotillad appends how a power failure in its cluster falls short of a real one
  // (`powerFailureLimit`).
  const [limit] = failures
    .map(({ effect }) => /, but (.*)/.exec(effect)?.[1])
    .filter((text) => text !== undefined);
  if (!limit) return { wereLost: "all", text: "unsynced writes were lost, as on real hardware" };
  return {
    wereLost: limit.startsWith("unsynced writes were not lost") ? "none" : "some",
    text: limit,
  };
}
