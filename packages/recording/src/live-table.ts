import type { Entry, EntryType, EntryTypes, Key } from "./entries.ts";
import type { ClusterEvent } from "./events.ts";
import { type Frame, fullFrame, type Table } from "./frame.ts";

/** Bounds the buffer while no frames are taken. The oldest events are dropped. */
const MAX_EVENTS = 10_000;

/**
 * The current table. Collectors set entries and report events, and `take` returns the changes as a
 * frame.
 */
export class LiveTable {
  private readonly entries = new Map<Key, Entry>();
  private readonly changed = new Set<Key>();
  private events: ClusterEvent[] = [];
  private readonly onChange: () => void;

  /** @param onChange called after each change, so that the caller can schedule the next frame */
  constructor(onChange: () => void) {
    this.onChange = onChange;
  }

  get table(): Table {
    return this.entries;
  }

  get<T extends EntryType>(key: Key<T>): EntryTypes[T] | undefined {
    // The key's type decides which type of entry was set.
    return this.entries.get(key) as EntryTypes[T] | undefined;
  }

  set<T extends EntryType>(key: Key<T>, entry: EntryTypes[T]): void {
    const before = this.entries.get(key);
    if (before && isSame(before, entry)) return;
    this.entries.set(key, entry);
    this.changed.add(key);
    this.onChange();
  }

  delete(key: Key): void {
    if (!this.entries.delete(key)) return;
    this.changed.add(key);
    this.onChange();
  }

  report(event: ClusterEvent): void {
    this.events.push(event);
    if (this.events.length > MAX_EVENTS) this.events.shift();
    this.onChange();
  }

  /** Returns everything since the last call, or undefined if nothing has changed. */
  take(at: number): Frame | undefined {
    if (this.changed.size === 0 && this.events.length === 0) return undefined;
    const entries: Frame["entries"] = {};
    for (const key of this.changed) entries[key] = this.entries.get(key) ?? null;
    const frame = { at, entries, events: this.events };
    this.changed.clear();
    this.events = [];
    return frame;
  }

  full(at: number): Frame {
    return fullFrame(this.entries, at);
  }
}

/**
 * Returns whether two entries have equal fields. This is a hot path, because most entries are set
 * many times without a change. Few fields are non-primitive.
 */
function isSame(one: object, other: object): boolean {
  const before = one as Record<string, unknown>;
  const now = other as Record<string, unknown>;
  const names = Object.keys(before);
  return (
    names.length === Object.keys(now).length &&
    names.every((name) => before[name] === now[name] || isSameJson(before[name], now[name]))
  );
}

const isSameJson = (one: unknown, other: unknown) =>
  typeof one === "object" &&
  typeof other === "object" &&
  JSON.stringify(one) === JSON.stringify(other);
