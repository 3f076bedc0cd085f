import { randomInt, seededRandom } from "@flotilla/base";
import {
  type ClusterEvent,
  type Entry,
  type EntryType,
  type EntryTypes,
  type Frame,
  type Key,
  listEntries,
  type Table,
} from "@flotilla/recording";

/** Omit, distributed over a union. */
type EachWithout<T, K extends string> = T extends unknown ? Omit<T, K> : never;

/** The shared state of a fake cluster: the table, pending changes and events, and timers. */
export class FakeWorld {
  now: number;
  /** The table as it was in the last frame. */
  table: Table = new Map();
  private readonly entries = new Map<Key, Entry>();
  readonly random;
  private changes: Frame["entries"] = {};
  private events: ClusterEvent[] = [];
  /** The pending timers, earliest first. */
  private timers: { at: number; run(): void }[] = [];

  constructor(now: number, seed: number) {
    this.now = now;
    this.random = seededRandom(seed);
  }
  /** Advances time and runs the timers that are due. */
  passUntil(now: number): void {
    for (let next = this.timers[0]; next && next.at <= now; next = this.timers[0]) {
      this.timers.shift();
      this.now = next.at;
      next.run();
    }
    this.now = now;
  }
  /** Returns what has changed since the last frame. */
  frame(): Frame {
    this.table = new Map(this.entries);
    const frame: Frame = { at: this.now, entries: this.changes, events: this.events };
    this.changes = {};
    this.events = [];
    return frame;
  }
  set(key: Key, entry: Entry | null): void {
    this.changes[key] = entry;
    if (entry) {
      this.entries.set(key, entry);
    } else {
      this.entries.delete(key);
    }
  }
  change<T extends EntryType>(key: Key<T>, change: Partial<EntryTypes[T]>): void {
    const entry = this.get(key);
    if (entry) this.set(key, { ...entry, ...change });
  }
  get<T extends EntryType>(key: Key<T>): EntryTypes[T] | undefined {
    return this.entries.get(key) as EntryTypes[T] | undefined;
  }
  /**
   * Returns the entries of a type in a new array, so that the caller can change the table while
   * iterating.
   */
  all<T extends EntryType>(type: T): [Key<T>, EntryTypes[T]][] {
    return [...listEntries(this.entries, type)];
  }
  emit(event: EachWithout<ClusterEvent, "at">): void {
    this.events.push({ at: this.now, ...event } as ClusterEvent);
  }
  later(ms: number, run: () => void): void {
    this.timers.push({ at: this.now + ms, run });
    this.timers.sort((a, b) => a.at - b.at);
  }
  below(bound: number): number {
    return randomInt(this.random, bound);
  }
}
