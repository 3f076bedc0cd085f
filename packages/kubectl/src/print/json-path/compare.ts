import { compareQuantity, parseQuantity } from "@flotilla/api";

/**
 * Compares values for --sort-by. Strings that are both quantities, such as "100m" and "2", are
 * compared numerically.
 */
export function compareValues(left: unknown, right: unknown): number {
  if (typeof left === "string" && typeof right === "string") {
    const a = tryParseQuantity(left);
    const b = tryParseQuantity(right);
    if (a && b) return compareQuantity(a, b);
  }
  if (Array.isArray(left) && Array.isArray(right)) {
    const at = left.findIndex(
      (item, index) => index < right.length && compareValues(item, right[index]) !== 0,
    );
    return at < 0 ? 0 : compareValues(left[at], right[at]);
  }
  return (left as string) < (right as string) ? -1 : (left as string) > (right as string) ? 1 : 0;
}

function tryParseQuantity(text: string) {
  try {
    return parseQuantity(text);
  } catch {
    return undefined; // not a quantity
  }
}
