/**
 * Line diff in `diff -u` format, for upstream's errors about immutable fields. It uses the same
 * algorithm as upstream (Ratcliff/Obershelp, as in Python's difflib), which isn't minimal. The
 * `diff` package uses Myers' algorithm, whose hunks differ from upstream's as soon as an item is
 * added to a list.
 */

/** A matching block: `size` lines starting at a[at] and b[to]. */
interface Match {
  readonly at: number;
  readonly to: number;
  readonly size: number;
}

/** A range of both inputs, either equal or different. The ends are exclusive. */
interface Range {
  readonly equal: boolean;
  readonly a: readonly [start: number, end: number];
  readonly b: readonly [start: number, end: number];
}

/** Lines of context around each change. */
const CONTEXT = 3;
/** In inputs of at least this many lines, a line that makes up more than 1% can't start a match. */
const LONG_LINES = 200;
/**
 * The search takes cubic time at worst. After this many comparisons of lines, the remaining ranges
 * count as different.
 */
const MAX_STEPS = 1_000_000;

/**
 * Returns the diff with three lines of context, or "" if the inputs are equal. Each line ends with
 * a newline.
 */
export function unifiedDiff(before: string, after: string): string {
  const a = before.split("\n");
  const b = after.split("\n");
  return hunks(ranges(matches(a, b), a.length, b.length))
    .map((hunk) => hunkText(hunk, a, b))
    .join("");
}

function hunkText(hunk: readonly Range[], a: readonly string[], b: readonly string[]): string {
  const first = hunk[0];
  const last = hunk.at(-1);
  if (!first || !last) return "";
  const lines = [`@@ -${position(first.a[0], last.a[1])} +${position(first.b[0], last.b[1])} @@`];
  for (const range of hunk) {
    const old = a.slice(...range.a);
    for (const line of old) lines.push(`${range.equal ? " " : "-"}${line}`);
    if (!range.equal) for (const line of b.slice(...range.b)) lines.push(`+${line}`);
  }
  return lines.map((line) => `${line}\n`).join("");
}

/**
 * Formats a range of lines for a hunk header. Lines count from 1. An empty range is named by the
 * line before it.
 */
function position(start: number, end: number): string {
  const size = end - start;
  return size === 1 ? String(start + 1) : `${size === 0 ? start : start + 1},${size}`;
}

/** Returns the matches in their order, the last of which is empty and at the end. */
function matches(a: readonly string[], b: readonly string[]): Match[] {
  const positions = new Map<string, number[]>();
  for (const [index, line] of b.entries()) {
    const known = positions.get(line);
    if (known) {
      known.push(index);
    } else {
      positions.set(line, [index]);
    }
  }

  const popularThreshold = Math.floor(b.length / 100) + 1;
  if (b.length >= LONG_LINES) {
    for (const [line, all] of positions) if (all.length > popularThreshold) positions.delete(line);
  }

  const found: Match[] = [];
  const candidates = a.map((line) => positions.get(line));
  const stepsBefore = [0];
  let total = 0;
  for (const each of candidates) {
    total += 1 + (each?.length ?? 0);
    stepsBefore.push(total);
  }

  let steps = 0;
  const search = (aStart: number, aEnd: number, bStart: number, bEnd: number) => {
    steps += stepsBefore[aEnd]! - stepsBefore[aStart]!;
    if (steps > MAX_STEPS) return;
    const match = longest(a, b, candidates, [aStart, aEnd], [bStart, bEnd]);
    if (match.size === 0) return;
    search(aStart, match.at, bStart, match.to);
    found.push(match);
    search(match.at + match.size, aEnd, match.to + match.size, bEnd);
  };

  search(0, a.length, 0, b.length);
  return [...found, { at: a.length, to: b.length, size: 0 }];
}

/**
 * Returns the longest match within both ranges, and the first of several.
 * @param candidates where each line of `a` is in `b`
 */
function longest(
  a: readonly string[],
  b: readonly string[],
  candidates: readonly (readonly number[] | undefined)[],
  [aStart, aEnd]: Range["a"],
  [bStart, bEnd]: Range["b"],
): Match {
  let at = aStart;
  let to = bStart;
  let size = 0;
  /** The length of the match that ends at each line of `b` and the last line of `a`. */
  let lengths: Map<number, number> | undefined;
  for (let line = aStart; line < aEnd; line++) {
    let next: typeof lengths;
    for (const index of candidates[line] ?? []) {
      if (index < bStart || index >= bEnd) continue;
      const length = (lengths?.get(index - 1) ?? 0) + 1;
      next ??= new Map();
      next.set(index, length);
      if (length > size) [at, to, size] = [line - length + 1, index - length + 1, length];
    }
    lengths = next;
  }
  // Lines that are too frequent to begin a match may still belong to it.
  while (at > aStart && to > bStart && a[at - 1] === b[to - 1]) {
    [at, to, size] = [at - 1, to - 1, size + 1];
  }
  while (at + size < aEnd && to + size < bEnd && a[at + size] === b[to + size]) size++;
  return { at, to, size };
}

function ranges(found: readonly Match[], aLength: number, bLength: number): Range[] {
  const all: Range[] = [];
  let aAt = 0;
  let bAt = 0;
  for (const { at, to, size } of found) {
    if (aAt < at || bAt < to) all.push({ equal: false, a: [aAt, at], b: [bAt, to] });
    const last = all.at(-1);
    // Merge adjacent matches.
    if (size > 0 && last?.equal) {
      all[all.length - 1] = { equal: true, a: [last.a[0], at + size], b: [last.b[0], to + size] };
    } else if (size > 0) {
      all.push({ equal: true, a: [at, at + size], b: [to, to + size] });
    }
    [aAt, bAt] = [Math.min(at + size, aLength), Math.min(to + size, bLength)];
  }
  return all;
}

/** Groups the differences that are near each other, and shortens the equal ranges around them. */
function hunks(all: readonly Range[]): Range[][] {
  const found: Range[][] = [];
  let hunk: Range[] = [];

  for (const [index, range] of all.entries()) {
    const { equal, a, b } = range;
    const isFirst = index === 0;
    const isLast = index === all.length - 1;
    const size = a[1] - a[0];

    const head: Range = {
      equal,
      a: [a[0], Math.min(a[1], a[0] + CONTEXT)],
      b: [b[0], Math.min(b[1], b[0] + CONTEXT)],
    };
    const tail: Range = {
      equal,
      a: [Math.max(a[0], a[1] - CONTEXT), a[1]],
      b: [Math.max(b[0], b[1] - CONTEXT), b[1]],
    };

    if (!equal) {
      hunk.push(range);
    } else if (isFirst && isLast) {
      return [];
    } else if (isFirst) {
      hunk.push(tail);
    } else if (isLast) {
      hunk.push(head);
    } else if (size > 2 * CONTEXT) {
      found.push([...hunk, head]);
      hunk = [tail];
    } else {
      hunk.push(range);
    }
  }

  return hunk.some(({ equal }) => !equal) ? [...found, hunk] : found;
}
