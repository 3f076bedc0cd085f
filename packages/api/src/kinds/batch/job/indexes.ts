/** Reads texts such as "0-2,5", in which Jobs name the indexes of their pods. */

/** Returns how many indexes a text such as "0-2,5" names (here 4), or what is wrong with it. They must be ascending and below `completions`. */
export function countIndexes(text: string, completions: number): number | string {
  if (text === "") return 0;
  let last = -1;
  let total = 0;
  for (const part of text.split(",")) {
    const interval = parseInterval(part, completions);
    if (typeof interval === "string") return interval;
    const { low, high } = interval;
    if (low <= last) return `non-increasing order, previous: ${last}, current: ${low}`;
    total += high - low + 1;
    last = high;
  }
  return total;
}

/** Returns the first index that both texts name. Parts that are no indexes are left out, since `countIndexes` reports them. */
export function firstShared(one: string, other: string, completions: number): number | undefined {
  const [a, b] = [intervalsOf(one, completions), intervalsOf(other, completions)];
  let [i, j] = [0, 0];
  for (let left = a[i], right = b[j]; left && right; left = a[i], right = b[j]) {
    if (left.low <= right.high && right.low <= left.high) return Math.max(left.low, right.low);
    if (left.low <= right.low) i++;
    else j++;
  }
  return undefined;
}

interface Interval {
  low: number;
  high: number;
}

const intervalsOf = (text: string, completions: number): Interval[] =>
  text
    .split(",")
    .map((part) => parseInterval(part, completions))
    .filter((interval) => typeof interval !== "string");

/** Reads a part such as "0-2" or "5", or returns what is wrong with it. */
function parseInterval(part: string, completions: number): Interval | string {
  const limits = part.split("-");
  if (limits.length > 2)
    return `the fragment ${JSON.stringify(part)} violates the requirement that an index interval can have at most two parts separated by '-'`;
  for (const limit of limits) {
    if (!/^[+]?\d+$/.test(limit)) return `cannot convert string to integer for index: ${JSON.stringify(limit)}`;
    if (Number(limit) >= completions) return `too large index: ${JSON.stringify(limit)}`;
  }
  const [low, high = low] = limits.map(Number) as [number, number?];
  return limits.length === 2 && low >= high ? `non-increasing order, previous: ${low}, current: ${high}` : { low, high };
}
