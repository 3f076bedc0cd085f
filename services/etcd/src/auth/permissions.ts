import { type Bytes, type KeyRange, NO_END } from "@flotilla/mvcc";
import type { Permission } from "./types.ts";

/** A half-open interval of keys. Without an `end` it reaches to the last key. */
interface Interval {
  from: Bytes;
  end: Bytes | undefined;
}

/**
 * A user's permissions, merged over all roles. The intervals are sorted, disjoint and not adjacent.
 */
export interface RangePermissions {
  readonly read: readonly Interval[];
  readonly write: readonly Interval[];
}

/** Merges permissions. Two adjacent ranges grant the same as one range over both. */
export function mergePermissions(permissions: Iterable<Permission>): RangePermissions {
  const read: Interval[] = [];
  const write: Interval[] = [];
  for (const p of permissions) {
    if (p.kind !== "write") read.push(toInterval(p));
    if (p.kind !== "read") write.push(toInterval(p));
  }
  return { read: merge(read), write: merge(write) };
}

/** Returns whether one of the intervals contains the whole range. */
export function covers(intervals: readonly Interval[], range: KeyRange): boolean {
  const { from, end } = toInterval(range);
  return intervals.some((i) => i.from <= from && !endsBefore(i.end, end));
}

/**
 * Returns the range as an interval. A single key becomes the interval up to the next possible key.
 */
function toInterval({ key, end }: KeyRange): Interval {
  if (end === undefined) return { from: key, end: `${key}\0` };
  return { from: key, end: end === NO_END ? undefined : end };
}

/** Returns whether the interval end `a` is before `b`. Undefined means unbounded. */
const endsBefore = (a: Bytes | undefined, b: Bytes | undefined) =>
  a !== undefined && (b === undefined || a < b);

function merge(intervals: Interval[]): Interval[] {
  const out: Interval[] = [];
  for (const next of intervals.sort((a, b) => (a.from < b.from ? -1 : 1))) {
    const last = out.at(-1);
    if (last && (last.end === undefined || next.from <= last.end)) {
      if (endsBefore(last.end, next.end)) last.end = next.end;
    } else {
      out.push({ ...next });
    }
  }
  return out;
}

/**
 * Returns whether a permission may have this range: its key must not be empty, and neither must the
 * range.
 */
export const isGrantable = ({ key, end }: KeyRange) =>
  key.length > 0 && (end === undefined || end === NO_END || key < end);
