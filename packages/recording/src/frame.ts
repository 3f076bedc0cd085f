// One step of the recording: the table's changes and the events since the previous frame.
import type { Entry, EntryType, EntryTypes, Key } from "./entries.ts";
import type { ClusterEvent } from "./events.ts";

export interface Frame {
  /** Unix milliseconds */
  at: number;
  /**
   * If true, `entries` is the whole table and replaces all earlier state. Each segment and each
   * connection starts with a full frame.
   */
  full?: boolean;
  /** New and changed entries, each of them complete. A deleted entry is null. */
  entries: Record<Key, Entry | null>;
  events: ClusterEvent[];
}
/** The table of entries at one point in time. */
export type Table = ReadonlyMap<Key, Entry>;

/** Returns the table after a frame. Entries that didn't change stay the same objects. */
export function applyFrame(table: Table, frame: Frame): Map<Key, Entry> {
  return changeTable(new Map(table), frame);
}
/** Works like `applyFrame`, but in place, which is faster for many consecutive frames. */
export function changeTable(table: Map<Key, Entry>, frame: Frame): Map<Key, Entry> {
  if (frame.full) table.clear();
  for (const key of Object.keys(frame.entries) as Key[]) {
    const entry = frame.entries[key];
    if (entry) {
      table.set(key, entry);
    } else {
      table.delete(key);
    }
  }
  return table;
}
/** Merges `next` into `frame`, in place. */
export function extendFrame(frame: Frame, next: Frame): void {
  frame.at = next.at;
  if (next.full) Object.assign(frame, { full: true, entries: {} });
  Object.assign(frame.entries, next.entries);
  for (const event of next.events) frame.events.push(event);
}
/** Returns the whole table as a frame. */
export function fullFrame(table: Table, at: number): Frame {
  return { at, full: true, entries: Object.fromEntries(table), events: [] };
}
export function getEntryType(key: Key): EntryType {
  return key.slice(0, key.indexOf("/")) as EntryType;
}
/** Returns the entries of one type with their keys, in the order of the table. */
export function* listEntries<T extends EntryType>(
  table: Table,
  type: T,
): Generator<[Key<T>, EntryTypes[T]]> {
  // The start of the key ensures that the entry has the type that belongs to it. Comparing it is
  // much faster than getEntryType().
  const start = `${type}/`;
  for (const [key, entry] of table) {
    if (key.startsWith(start)) yield [key as Key<T>, entry as EntryTypes[T]];
  }
}
