type Interval = readonly [first: number, last: number];

/**
 * A set of completion indexes, with the text format of a Job's status ("0-4,7"). The text stays
 * short even with a hundred thousand indexes.
 * Invariant: the intervals ascend, and between two of them at least one index is missing.
 */
export class IndexSet {
  static readonly EMPTY = new IndexSet([]);
  private readonly intervals: readonly Interval[];

  private constructor(intervals: readonly Interval[]) {
    this.intervals = intervals;
  }

  static of(indexes: Iterable<number>): IndexSet {
    return IndexSet.join([...indexes].map((index) => [index, index]));
  }

  /**
   * Parses a list of indexes and intervals, such as "1,3-5". Ignores invalid parts, and indexes
   * that are not below `completions` because the Job was scaled down.
   */
  static parse(text: string | undefined, completions: number): IndexSet {
    const intervals: Interval[] = [];
    for (const part of (text ?? "").split(",")) {
      const [, first, last] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? [];
      if (first === undefined || Number(first) >= completions) continue;
      intervals.push([Number(first), Math.min(Number(last ?? first), completions - 1)]);
    }
    return IndexSet.join(intervals);
  }

  private static join(intervals: Interval[]): IndexSet {
    const joined: [number, number][] = [];
    for (const [first, last] of intervals.sort((a, b) => a[0] - b[0])) {
      const before = joined.at(-1);
      if (before && first <= before[1] + 1) {
        before[1] = Math.max(before[1], last);
      } else {
        joined.push([first, last]);
      }
    }
    return new IndexSet(joined);
  }

  get size(): number {
    return this.intervals.reduce((total, [first, last]) => total + last - first + 1, 0);
  }

  has(index: number): boolean {
    return this.intervals.some(([first, last]) => first <= index && index <= last);
  }

  union(other: IndexSet): IndexSet {
    return IndexSet.join([...this.intervals, ...other.intervals]);
  }

  /** Returns how many indexes are in both sets. */
  shared(other: IndexSet): number {
    return this.size + other.size - this.union(other).size;
  }

  /** Returns the first `count` indexes below `completions` that are not in the set. */
  missing(count: number, completions: number): number[] {
    const found: number[] = [];
    let candidate = 0;
    for (const [first, last] of [...this.intervals, [completions, completions] as const]) {
      for (; candidate < Math.min(first, completions) && found.length < count; candidate++) {
        found.push(candidate);
      }
      candidate = Math.max(candidate, last + 1);
    }
    return found;
  }

  /** Formats the set. Two adjacent indexes are written as "3,4", more of them as "3-5". */
  toString(): string {
    const part = ([first, last]: Interval) =>
      last === first ? `${first}` : `${first}${last === first + 1 ? "," : "-"}${last}`;
    return this.intervals.map(part).join(",");
  }
}
