/** Parses the index lists of Indexed Jobs, such as "0-2,5". */

/** Thrown when a list of indexes is malformed. The message is upstream's. */
export class IndexListError extends Error {}

/**
 * Returns the number of indexes in a list such as "0-2,5" (here 4).
 * @throws IndexListError unless the indexes are ascending and less than `completions`
 */
export function countIndexes(text: string, completions: number): number {
  if (text === "") return 0;
  let last = -1;
  let total = 0;
  for (const part of text.split(",")) {
    const problem = findIntervalProblem(part, completions);
    if (problem !== undefined) throw new IndexListError(problem);
    const { low, high } = parseInterval(part);
    if (low <= last) {
      throw new IndexListError(`non-increasing order, previous: ${last}, current: ${low}`);
    }
    total += high - low + 1;
    last = high;
  }
  return total;
}

/**
 * Returns the first index that is in both lists. Malformed intervals are skipped, since
 * `countIndexes` reports them.
 */
export function firstShared(one: string, other: string, completions: number): number | undefined {
  const a = parseIntervals(one, completions);
  const b = parseIntervals(other, completions);
  let i = 0;
  let j = 0;
  for (let left = a[i], right = b[j]; left && right; left = a[i], right = b[j]) {
    if (left.low <= right.high && right.low <= left.high) return Math.max(left.low, right.low);
    if (left.low <= right.low) {
      i++;
    } else {
      j++;
    }
  }
  return undefined;
}

interface Interval {
  low: number;
  high: number;
}

const parseIntervals = (text: string, completions: number): Interval[] =>
  text
    .split(",")
    .filter((part) => findIntervalProblem(part, completions) === undefined)
    .map(parseInterval);

/** Parses an interval such as "0-2" or "5", whose limits must be numbers. */
function parseInterval(part: string): Interval {
  const [low, high = low] = part.split("-").map(Number) as [number, number?];
  return { low, high };
}

/** Returns why an interval such as "0-2" or "5" is invalid, or undefined if it is valid. */
function findIntervalProblem(part: string, completions: number): string | undefined {
  const limits = part.split("-");
  if (limits.length > 2) {
    return `the fragment ${JSON.stringify(part)} violates the requirement that an index interval can have at most two parts separated by '-'`;
  }
  for (const limit of limits) {
    if (!/^[+]?\d+$/.test(limit)) {
      return `cannot convert string to integer for index: ${JSON.stringify(limit)}`;
    }
    if (Number(limit) >= completions) return `too large index: ${JSON.stringify(limit)}`;
  }
  const { low, high } = parseInterval(part);
  return limits.length === 2 && low >= high
    ? `non-increasing order, previous: ${low}, current: ${high}`
    : undefined;
}
