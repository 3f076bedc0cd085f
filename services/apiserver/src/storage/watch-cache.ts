import { apiError } from "@flotilla/api";
import { assert } from "@flotilla/base";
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

export type Listener = (change: Change) => void;

/**
 * Default number of changes kept per resource for reconnecting clients. Older ones are read from
 * etcd.
 */
const MAX_HISTORY = 2_000;
/** The most that the objects of those changes may add up to, in bytes of JSON. */
const MAX_HISTORY_BYTES = 32 * 1024 * 1024;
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
  private historyBytes = 0;
  /** The total size of the objects, in bytes of JSON. */
  bytes = 0;
  private readonly listeners = new Listeners<Listener>();
  /** False if the first list of the resource has failed, until one succeeds. The cache is empty. */
  isSynced = true;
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

  get(key: string): Entry | undefined {
    return this.entries.get(key);
  }

  /** Yields the entries whose key starts with `prefix` and comes after `after`, sorted by key. */
  *scan(prefix: string, after = ""): Generator<Entry> {
    const keys = this.sortedKeys();
    for (let i = lowerBound(keys, (key) => key < prefix || key <= after); i < keys.length; i++) {
      const key = keys[i];
      if (!key?.startsWith(prefix)) return;
      const entry = this.entries.get(key);
      if (entry) yield entry;
    }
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
    const keys = this.indexes.find(lookup).filter((key) => key.startsWith(prefix) && key > after);
    return keys.map((key) => this.entries.get(key)).filter((entry) => entry !== undefined);
  }

  /** Sets the revision at which the objects were first read. Earlier changes are unknown. */
  begin(revision: number): void {
    assert(this.history.length === 0, "begins before any change");
    this.forgotten = revision;
    this.lastRevision = revision;
  }

  /**
   * Catches up after changes were missed. Subscribers get an event for each difference, but the
   * history begins again, so that clients have to list.
   * @param changes the current entries of the keys that may differ, or undefined for deleted ones
   */
  reinitialize(changes: ReadonlyMap<string, Entry | undefined>, revision: number): void {
    for (const [key, entry] of changes) {
      if (!entry) {
        this.remove(key, revision);
      } else if (!this.entries.get(key)?.json.equals(entry.json)) {
        this.put(entry, revision);
      }
    }
    this.lastRevision = revision;
    this.forgetHistory();
    this.expiredRevision = revision;
    this.isSynced = true;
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
    this.historyBytes = countBytes(this.history);
    this.forgotten = revision;
  }

  /** Adds an entry of the first list, without an event. */
  load(entry: Entry): void {
    this.replace(entry);
  }

  /**
   * Adds or replaces an entry.
   * @param revision differs from the entry's only for values that were read late
   */
  put(entry: Entry, revision = entry.revision): void {
    const previous = this.replace(entry);
    this.emit({ type: previous ? "MODIFIED" : "ADDED", entry, previous, revision });
  }

  remove(key: string, revision: number): void {
    const previous = this.entries.get(key);
    if (!previous) return;
    this.entries.delete(key);
    this.bytes -= previous.json.length;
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
   * Drops the history, for example because the resource no longer exists. A watch that starts before
   * the last change gets an Expired error.
   */
  forgetHistory(): void {
    this.history = [];
    this.historyBytes = 0;
    this.forgotten = this.lastRevision;
  }

  /**
   * Drops the changes that were already known at the previous call, except the latest ones.
   * Otherwise, a large object that changes once a minute would be held in thousands of versions.
   */
  ageHistory(): void {
    const old = lowerBound(this.history, (change) => change.revision <= this.agedRevision);
    this.dropOldest(Math.min(old, this.history.length - MIN_HISTORY));
    const expired = Math.min(this.agedRevision, this.forgotten);
    this.expiredRevision = Math.max(this.expiredRevision, expired);
    this.agedRevision = this.lastRevision;
  }

  private dropOldest(count: number): void {
    if (count <= 0) return;
    this.forgotten = this.history[count - 1]!.revision;
    this.historyBytes -= countBytes(this.history.slice(0, count));
    this.history = this.history.slice(count);
  }

  private trimHistory(): void {
    if (this.history.length >= this.maxHistory * SLACK) {
      this.dropOldest(this.history.length - this.maxHistory);
    }
    if (this.historyBytes < MAX_HISTORY_BYTES * SLACK) return;

    let excess = this.historyBytes - MAX_HISTORY_BYTES;
    this.dropOldest(1 + this.history.findIndex(({ entry }) => (excess -= entry.json.length) <= 0));
  }

  /** Returns the entry that the key had before. */
  private replace(entry: Entry): Entry | undefined {
    const previous = this.entries.get(entry.key);
    if (!previous) this.addKey(entry.key);
    this.entries.set(entry.key, entry);
    this.bytes += entry.json.length - (previous?.json.length ?? 0);
    this.indexes.changed(entry.key);
    return previous;
  }

  private emit(change: Change): void {
    assert(change.revision >= this.lastRevision, "changes arrive in order");
    this.lastRevision = change.revision;
    this.history.push(change);
    this.historyBytes += change.entry.json.length;
    this.trimHistory();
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

const countBytes = (changes: readonly Change[]): number =>
  changes.reduce((sum, { entry }) => sum + entry.json.length, 0);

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
