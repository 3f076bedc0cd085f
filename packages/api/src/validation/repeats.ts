/**
 * Returns the indexes of values that already occurred earlier. Calling `indexOf` for each value
 * would be quadratic.
 */
export function repeatedIndexes(values: readonly unknown[]): Set<number> {
  const seen = new Set<unknown>();
  const repeated = new Set<number>();
  for (const [index, value] of values.entries()) {
    if (seen.has(value)) repeated.add(index);
    seen.add(value);
  }
  return repeated;
}

/** Returns the first item of each name. */
export function firstByName<T extends { name?: string }>(
  items: readonly T[] = [],
): Map<string | undefined, T> {
  return new Map(items.toReversed().map((item) => [item.name, item]));
}
