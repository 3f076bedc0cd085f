/** Returns whether a value is an object. Arrays count, too. */
export const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null;

/** Returns the strings in all fields with one of these names, at any depth. */
export function stringsIn(value: unknown, names: readonly string[]): string[] {
  if (!isRecord(value)) return [];
  return Object.entries(value).flatMap(([name, child]) =>
    names.includes(name)
      ? [child].flat().filter((each) => typeof each === "string")
      : stringsIn(child, names),
  );
}
