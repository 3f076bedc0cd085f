import { type ApiError, apiError } from "@flotilla/api";
import { assert } from "@flotilla/base";
import type { KeyValue } from "@flotilla/rpc/etcd/kv";
import { type Entry, entryAt } from "./entry.ts";
import { Listeners, type Scope } from "./listeners.ts";
import { type Lookup, ValueIndexes } from "./value-index.ts";

export interface Change {
  type: "ADDED" | "MODIFIED" | "DELETED";
  entry: Entry;
  /** The version before the change. Watches with a selector need both versions. */
  previous: Entry | undefined;
  revision: number;
}

/** A stored value that can't be decrypted or isn't JSON. */
export interface Unreadable {
  reason: string;
  kv: KeyValue;
}

export type Listener = (change: Change) => void;

/**
 * Default number of changes kept per resource for reconnecting clients. Older ones are read from
 * etcd.
 */
const MAX_HISTORY = 2_000;
/** This many changes are kept however old they are. Upstream: defaultLowerBoundCapacity. */
const MIN_HISTORY = 100;
/** The history may exceed its limit by a tenth before it is trimmed, since trimming copies it. */
const SLACK = 1.1;

/**
 * WatchCache owns the objects of one resource at the feed's revision, and a bounded history of
 * their changes.
 * Upstream: the watchCache of a Cacher.
 * 1. Changes arrive in revision order.
 * 2. A watch that starts after revision r gets every later change, or an Expired error. No change
 *    is ever skipped.
 * 3. `keys` minus `deletedKeys` are exactly the keys of the entries. They are sorted lazily, for a
 *    list. At most half of them are deleted, even if they are never listed, such as expiring
 *    events.
 */
export class WatchCache {
  private readonly entries = new Map<string, Entry>();
  private readonly indexes = new ValueIndexes(this.entries);
  private keys: string[] = [];
  private keysDirty = false;
  /** Keys of deleted entries that haven't been removed from `keys` yet. */
  private readonly deletedKeys = new Set<string>();
  private history: Change[] = [];
  private readonly listeners = new Listeners<Listener>();
  /** Keys whose stored values can't be read. `entries` may still have an older version of them. */
  private readonly unreadable = new Map<string, Unreadable>();
  private forgotten: number;
  /** Changes up to this revision were known at the last call of `ageHistory`. */
  private agedRevision = 0;
  /** Changes up to this revision have aged out, unlike those that were dropped for lack of room. */
  expiredRevision = 0;
  /** The revision of the last change. A list at any later revision is equal to the cache. */
  lastRevision: number;
  private readonly maxHistory: number;

  /**
   * Creates an empty cache whose history starts at `revision`.
   * @param maxHistory how many changes are kept for clients that reconnect
   */
  constructor(revision: number, maxHistory = MAX_HISTORY) {
    this.maxHistory = maxHistory;
    this.forgotten = revision;
    this.lastRevision = revision;
  }

  get size(): number {
    return this.entries.size;
  }

  /** Returns how many keys are in memory, including the keys of deleted entries. */
  get keysHeld(): number {
    return this.keys.length;
  }

  get watchers(): number {
    return this.listeners.size;
  }

  /** Returns the revision up to which the history may lack changes. */
  get forgottenRevision(): number {
    return this.forgotten;
  }

  /**
   * Returns the entry of a key, if any.
   * @throws ApiError InternalError if the stored value can't be read
   */
  get(key: string): Entry | undefined {
    const bad = this.unreadable.size > 0 && this.unreadable.get(key);
    if (bad) throw corrupt([[key, bad]]);
    return this.entries.get(key);
  }

  /** Returns the entry of a key if it has this revision. */
  at(key: string, revision: number): Entry | undefined {
    const entry = this.entries.get(key);
    return entry?.revision === revision ? entry : undefined;
  }

  /**
   * Returns the entries whose key starts with `prefix` and comes after `after`, in the order of
   * their keys.
   * @throws ApiError InternalError that names those that can't be read, since a list without them
   *   would be wrong
   */
  scan(prefix: string, after = ""): Generator<Entry> {
    this.checkReadable(prefix);
    return this.readable(prefix, after);
  }

  /**
   * Returns how many entries `scan` would return, without visiting them. So the pages of a long
   * list don't each walk through all of it.
   */
  count(prefix: string, after = ""): number {
    const keys = this.sortedKeys();
    const isBefore = (key: string) => key < prefix || key <= after;
    let count =
      lowerBound(keys, (key) => isBefore(key) || key.startsWith(prefix)) -
      lowerBound(keys, isBefore);
    for (const key of this.deletedKeys) if (key > after && key.startsWith(prefix)) count--;
    return count;
  }

  /** Returns the entries that an index finds, limited to a prefix and to the keys after `after`. */
  lookUp(lookup: Lookup, prefix: string, after = ""): Entry[] {
    this.checkReadable(prefix);
    const keys = this.indexes.find(lookup).filter((key) => key.startsWith(prefix) && key > after);
    return keys.map((key) => this.entries.get(key)).filter((entry) => entry !== undefined);
  }

  private checkReadable(prefix: string): void {
    const bad =
      this.unreadable.size === 0
        ? []
        : [...this.unreadable].filter(([key]) => key.startsWith(prefix));
    if (bad.length > 0) throw corrupt(bad);
  }

  /** Yields the entries under a prefix as `scan` does, but omits those that can't be read. */
  *readable(prefix: string, after = ""): Generator<Entry> {
    const keys = this.sortedKeys();
    for (let i = lowerBound(keys, (key) => key < prefix || key <= after); i < keys.length; i++) {
      const key = keys[i];
      if (!key?.startsWith(prefix)) return;
      if (this.unreadable.size > 0 && this.unreadable.has(key)) continue;
      const entry = this.entries.get(key);
      if (entry) yield entry;
    }
  }

  /** Sets the revision at which the objects were first read. Earlier changes are unknown. */
  begin(revision: number): void {
    assert(this.history.length === 0, "begins before any change");
    this.forgotten = revision;
    this.lastRevision = revision;
  }

  /**
   * Records that a key exists, but that its value can't be read. Watches see its next version that
   * can be read.
   */
  markUnreadable(key: string, value: Unreadable): void {
    this.unreadable.set(key, value);
  }

  /** Returns the values that can't be read, by their keys. */
  get unreadableValues(): ReadonlyMap<string, Unreadable> {
    return this.unreadable;
  }

  /**
   * Applies a value that was reread after changes were lost or a missing decryption key was added.
   * If it differs from the cached one, watches get an event. The value may be older than other
   * changes, so the event is recorded as a current change.
   */
  restore(entry: Entry): void {
    this.unreadable.delete(entry.key);
    if (this.entries.get(entry.key)?.revision !== entry.revision) {
      this.put(entry, Math.max(entry.revision, this.lastRevision));
    }
  }

  /**
   * Deletes what etcd no longer has, after changes were lost.
   * @param existing all keys that etcd has
   */
  retain(existing: ReadonlySet<string>, revision: number): void {
    const known = new Set([...this.entries.keys(), ...this.unreadable.keys()]);
    for (const key of known) {
      if (!existing.has(key)) this.remove(key, Math.max(revision, this.lastRevision));
    }
  }

  /**
   * Adds older changes that were read from etcd, from `revision` up to `forgottenRevision`. Watches
   * may then begin at `revision`.
   */
  backfillHistory(revision: number, changes: Change[]): void {
    assert(revision <= this.forgotten, "a backfill starts before the known history");
    assert(
      (changes.at(-1)?.revision ?? 0) <= this.forgotten,
      "backfilled changes end where the history begins",
    );
    // A trim may have left some changes of the forgotten revision, which etcd has sent again.
    this.history = [
      ...changes,
      ...this.history.filter((change) => change.revision > this.forgotten),
    ];
    this.forgotten = revision;
  }

  /** Adds an entry of the first list, without an event. */
  load(entry: Entry): void {
    if (!this.entries.has(entry.key)) this.addKey(entry.key);
    this.entries.set(entry.key, entry);
    this.indexes.changed(entry.key);
  }

  /**
   * Adds or replaces an entry.
   * @param revision differs from the entry's only for values that were read late
   */
  put(entry: Entry, revision = entry.revision): void {
    const previous = this.entries.get(entry.key);
    if (!previous) this.addKey(entry.key);
    if (this.unreadable.size > 0) this.unreadable.delete(entry.key);
    this.entries.set(entry.key, entry);
    this.indexes.changed(entry.key);
    this.emit({ type: previous ? "MODIFIED" : "ADDED", entry, previous, revision });
  }

  remove(key: string, revision: number): void {
    if (this.unreadable.size > 0) this.unreadable.delete(key);
    const previous = this.entries.get(key);
    if (!previous) return;
    this.entries.delete(key);
    this.indexes.changed(key);
    this.deletedKeys.add(key);
    if (this.deletedKeys.size > this.keys.length / 2) this.sweepKeys();
    this.emit({ type: "DELETED", entry: entryAt(previous, revision), previous, revision });
  }

  /**
   * Calls `listener` with each change after `revision`. It gets known changes immediately, and
   * later ones when they arrive. `revision` can be newer than this cache, if another API server has
   * sent it to the client. Then changes that the client knows are omitted, since they would take it
   * back in time.
   * @param scope lets the cache skip the listener for later changes of other objects. Known changes
   *   are not filtered
   * @returns a function that ends the subscription
   * @throws ApiError Expired if the history doesn't go back that far
   */
  subscribe(revision: number, listener: Listener, scope?: Scope): () => void {
    if (revision < this.forgotten) {
      throw apiError("Expired", `too old resource version: ${revision} (${this.forgotten})`);
    }
    for (
      let i = lowerBound(this.history, (change) => change.revision <= revision);
      i < this.history.length;
      i++
    ) {
      listener(this.history[i]!);
    }
    const later: Listener = (change) => {
      if (change.revision > revision) listener(change);
    };
    return this.listeners.add(later, scope);
  }

  /**
   * Drops the history, because the resource no longer exists. A watch that starts before its last
   * change gets an Expired error.
   */
  forgetHistory(): void {
    this.history = [];
    this.forgotten = this.lastRevision;
  }

  /**
   * Drops the changes that were already known at the previous call, except the latest ones.
   * Otherwise, a large object that changes once a minute would be held in thousands of versions.
   */
  ageHistory(): void {
    const old = lowerBound(this.history, (change) => change.revision <= this.agedRevision);
    this.dropOldest(Math.min(old, this.history.length - MIN_HISTORY));
    this.expiredRevision = Math.min(this.agedRevision, this.forgotten);
    this.agedRevision = this.lastRevision;
  }

  private dropOldest(count: number): void {
    if (count <= 0) return;
    this.forgotten = this.history[count - 1]!.revision;
    this.history = this.history.slice(count);
  }

  private emit(change: Change): void {
    assert(change.revision >= this.lastRevision, "changes arrive in order");
    this.lastRevision = change.revision;
    this.history.push(change);
    if (this.history.length >= this.maxHistory * SLACK) {
      this.dropOldest(this.history.length - this.maxHistory);
    }
    let failure: unknown;
    this.listeners.forEach(change.entry, change.previous, (listener) => {
      try {
        listener(change);
      } catch (error) {
        // The other listeners still get the change.
        failure ??= error;
      }
    });
    if (failure) throw failure;
  }

  private addKey(key: string): void {
    if (this.deletedKeys.delete(key)) return;
    const last = this.keys.at(-1);
    if (last !== undefined && key < last) this.keysDirty = true;
    this.keys.push(key);
  }

  private sortedKeys(): string[] {
    if (this.keysDirty) this.keys.sort();
    this.keysDirty = false;
    return this.keys;
  }

  private sweepKeys(): void {
    this.keys = this.keys.filter((key) => this.entries.has(key));
    this.deletedKeys.clear();
  }
}

/** How many values the error of a list names. */
const MAX_NAMED = 100;

/**
 * Returns the error for values that can't be read. It names their keys, so that an administrator
 * can find and delete them.
 */
function corrupt(values: readonly [string, Unreadable][]): ApiError {
  const named = values.slice(0, MAX_NAMED).map(([, { reason }]) => reason);
  const more = values.length > MAX_NAMED ? [`and ${values.length - MAX_NAMED} more`] : [];
  return apiError("InternalError", `Internal error occurred: ${[...named, ...more].join("; ")}`);
}

/**
 * Returns the index of the first item for which `isBefore` is false, by a binary search. All items
 * for which it is true must come first.
 */
function lowerBound<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(items[middle]!)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
