/**
 * Possible sizes as ranges: the length of a string, or the number of bytes, elements or entries.
 * All calculations are capped at MAX, which stands for an unknown size. Such a cost exceeds every
 * budget, while zero times MAX is still zero (with Infinity it would be NaN).
 */
export interface Size {
  readonly min: number;
  readonly max: number;
}

/** 2^64, the limit of cel-go's uint64. */
export const MAX = 2 ** 64;

export const UNKNOWN: Size = { min: 0, max: MAX };
export const ONE: Size = { min: 1, max: 1 };
export const exactly = (size: number): Size => ({ min: size, max: size });
export const upTo = (max: number): Size => ({ min: 0, max });

export const plus = (a: number, b: number): number => Math.min(a + b, MAX);
export const times = (a: number, b: number): number => Math.min(a * b, MAX);

export const addSizes = (a: Size, b: Size): Size => ({
  min: plus(a.min, b.min),
  max: plus(a.max, b.max),
});
export const multiplySizes = (a: Size, b: Size): Size => ({
  min: times(a.min, b.min),
  max: times(a.max, b.max),
});
/** Returns the smallest range that contains both. */
export const eitherSize = (a: Size, b: Size): Size => ({
  min: Math.min(a.min, b.min),
  max: Math.max(a.max, b.max),
});

/** The cost of reading one character of a text. */
export const TRAVERSAL = 0.1;
/**
 * The cost per character of a regular expression, which is assumed to have one instruction for
 * every four characters.
 */
export const PATTERN = 0.25;

/** Returns the cost of `size` things at `factor` units each, rounded up. */
export const scaleCost = (size: number, factor: number): number =>
  Math.min(Math.ceil(size * factor), MAX);
