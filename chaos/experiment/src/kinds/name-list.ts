const MAX_NAMES = 12;
const EXAMPLES = 3;

/** Shortens a list for a message: ["a", "b", "c", "997 more"]. A zone may have a thousand nodes. */
export const shortenList = (names: readonly string[]): readonly string[] =>
  names.length > MAX_NAMES
    ? [...names.slice(0, EXAMPLES), `${names.length - EXAMPLES} more`]
    : names;

/** Formats names as "a, b, c", or "a, b, c and 997 more". */
export const nameList = (names: readonly string[]): string =>
  names.length > MAX_NAMES
    ? `${names.slice(0, EXAMPLES).join(", ")} and ${shortenList(names).at(-1)}`
    : names.join(", ");
