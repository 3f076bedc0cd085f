/**
 * 64-bit integers, like Go's int64. JavaScript numbers are exact only up to 2^53 - 1, so an integer
 * is a `number` up to there and a `bigint` beyond. Each value has one canonical representation, so
 * `===` works.
 */

/**
 * Returns the canonical representation: a `number` if it is a safe integer, otherwise the `bigint`.
 */
export function normalizeInt64(value: bigint): number | bigint {
  const rounded = Number(value);
  return Number.isSafeInteger(rounded) ? rounded : value;
}

export const incrementInt64 = (value: number | bigint): number | bigint =>
  normalizeInt64(BigInt(value) + 1n);

/** Returns whether the value fits in an int64. */
export const isInt64 = (value: bigint): boolean => value === BigInt.asIntN(64, value);

/**
 * Creates a value that JSON.stringify emits verbatim. TypeScript doesn't declare this function yet,
 * and older browsers lack it.
 */
const { rawJSON } = JSON as { rawJSON?: (text: string) => unknown };

/**
 * JSON.stringify throws on bigints unless they have this method. It is installed next to the only
 * function that creates them, so any process that holds one can also serialize it.
 */
Object.defineProperty(BigInt.prototype, "toJSON", {
  value(this: bigint) {
    return rawJSON?.(String(this)) ?? Number(this);
  },
  writable: true,
  configurable: true,
});
