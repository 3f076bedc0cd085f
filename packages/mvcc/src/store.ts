import { assert } from "@flotilla/base";
import { StoreError } from "./errors.ts";
import { History } from "./history.ts";
import { KeyIndex } from "./key-index.ts";
import { type Bytes, type KeyRange, NO_END } from "./types.ts";
import { Values, type ValuesOptions } from "./values.ts";
import { isTombstone, Version, type VersionFields } from "./version.ts";

/**
 * The approximate memory for a version in addition to its key and value, for the quota and the
 * status.
 */
const VERSION_OVERHEAD_BYTES = 64;

/** How many keys one call of `defragment` visits. */
const DEFRAGMENT_BATCH_KEYS = 2000;

export type StoreOptions = ValuesOptions;

/**
 * All keys with all their versions since the last compaction, in memory.
 *
 * The caller decides in which order commands are applied. The same commands in the same order
 * always lead to the same store. Invariants:
 * 1. `revision` only grows, by one for each transaction that writes.
 * 2. `index` maps each key to its newest version. Deleted keys have a tombstone there until they
 *    are compacted.
 * 3. What a reader sees at a revision >= `compacted` never changes.
 *
 * `compact` takes effect immediately for all readers, while `sweep` removes the old versions in
 * small steps, so that it never blocks for long.
 */
export class Store {
  revision = 1;
  compacted = 0;
  bytes = 0;
  readonly history = new History();
  private readonly index = new KeyIndex();
  private readonly values: Values;
  private sub = 0;
  private holds = 0;
  private discarded = false;
  /**
   * The last key that the current pass of `defragment` visited, or undefined if no pass is running.
   */
  private defragmentedUpTo: Bytes | undefined;

  constructor(options: StoreOptions = {}) {
    this.values = new Values(options);
  }

  /** The number of keys, including deleted ones that have not been compacted yet. */
  get keys(): number {
    return this.index.size;
  }

  /** Begins a transaction. All of its writes get the same revision. */
  begin(): void {
    this.sub = 0;
  }

  /** Commits a transaction. The revision is incremented if the transaction wrote something. */
  commit(): void {
    if (this.sub > 0) this.revision++;
    this.sub = 0;
  }

  /** The revision that reads and responses of the current transaction show. */
  get current(): number {
    return this.sub > 0 ? this.revision + 1 : this.revision;
  }

  get(key: Bytes): Version | undefined {
    const v = this.index.get(key);
    return v === undefined || isTombstone(v) ? undefined : v;
  }

  /** Returns a key's newest version, which may be a tombstone. */
  head(key: Bytes): Version | undefined {
    return this.index.get(key);
  }

  /**
   * Writes a new version. A caller that has already looked up the key's newest version passes it as
   * `prev`.
   */
  put(key: Bytes, value: Bytes | Uint8Array, lease: string, prev = this.index.get(key)): Version {
    const fresh = prev === undefined || isTombstone(prev);
    const mod = this.revision + 1;
    const fields = {
      key: prev ? prev.key : key, // all versions of a key share one string
      value,
      mod,
      sub: this.sub++,
      create: fresh ? mod : prev.create,
      version: fresh ? 1 : prev.version + 1,
      lease,
    };
    return this.write(new Version(this.values, fields, prev));
  }

  /**
   * Deletes a key by writing a tombstone. `prev` must be the key's newest version and not a
   * tombstone.
   */
  delete(prev: Version): Version {
    assert(this.index.get(prev.key) === prev && !isTombstone(prev), "only a live key is deleted");
    const fields = {
      key: prev.key,
      value: "",
      mod: this.revision + 1,
      sub: this.sub++,
      create: 0,
      version: 0,
      lease: "0",
    };
    return this.write(new Version(this.values, fields, prev));
  }

  /**
   * Checks that the store can be read at a revision.
   * @throws StoreError if `revision` is compacted or in the future
   */
  checkRevision(revision: number): void {
    if (revision > this.current) throw new StoreError("future-revision");
    if (revision > 0 && revision < this.compacted) throw new StoreError("compacted");
  }

  /**
   * Calls `visit` for every key that existed at `revision` (0 means now), in the order of the keys,
   * until it returns false.
   */
  forEach(range: KeyRange, revision: number, visit: (v: Version) => boolean): void {
    const at = revision > 0 && revision < this.current ? revision : Number.MAX_SAFE_INTEGER;
    if (range.end === undefined) {
      const v = versionAt(this.index.get(range.key), at);
      if (v) visit(v);
      return;
    }
    this.index.forRange(range.key, getRangeEnd(range), (head) => {
      const v = versionAt(head, at);
      return v !== undefined && !visit(v);
    });
  }

  /** Calls `visit` with the newest version of every key in the range, including tombstones. */
  forEachHead(range: { key: Bytes; end: Bytes }, visit: (head: Version) => void): void {
    this.index.forRange(range.key, getRangeEnd(range), (head) => {
      visit(head);
      return false;
    });
  }

  /** Returns the current versions of all keys in the range, in the order of the keys. */
  latest(range: KeyRange): Version[] {
    const out: Version[] = [];
    this.forEach(range, 0, (v) => {
      out.push(v);
      return true;
    });
    return out;
  }

  /**
   * Makes all revisions before `revision` unavailable.
   * @throws StoreError if the revision is already compacted or in the future
   */
  compact(revision: number): void {
    if (revision <= this.compacted) throw new StoreError("compacted");
    if (revision > this.revision) throw new StoreError("future-revision");
    this.compacted = revision;
  }

  /**
   * Removes up to `maxCount` versions that are no longer needed after a compaction. Returns true if
   * there is more to do.
   */
  sweep(maxCount: number): boolean {
    if (this.holds > 0) return false;
    for (let n = 0; n < maxCount; n++) {
      const v = this.history.first();
      // Watchers may still start at the compacted revision itself, so its versions are kept.
      if (!v || v.mod >= this.compacted) return this.defragment();
      this.history.shift();
      // At the compacted revision, v has replaced all earlier versions of its key.
      if (v.prev) {
        this.bytes -= cost(v.prev);
        v.prev.release();
        v.prev = undefined;
      }
      if (isTombstone(v) && this.index.get(v.key) === v) {
        this.index.delete(v.key);
        this.bytes -= cost(v);
      }
    }
    return true;
  }

  /** Pins all versions while a snapshot is being read. The returned function releases them. */
  hold(): () => void {
    this.holds++;
    let held = true;
    return () => {
      if (!held) return;
      held = false;
      this.holds--;
      if (this.discarded) this.discard();
    };
  }

  /**
   * Returns the versions for a snapshot at `revision`, beginning with the first key after `after`.
   * The versions of one key go from old to new. A call returns about `maxBytes` bytes, and an empty
   * list at the end. `hold` must be in effect until then.
   */
  export(after: Bytes | undefined, revision: number, maxBytes: number): Version[] {
    const out: Version[] = [];
    let bytes = 0;
    for (const head of this.index.after(after)) {
      if (bytes > maxBytes) break;
      const chain: Version[] = [];
      for (let v: Version | undefined = head; v; v = v.prev) if (v.mod <= revision) chain.push(v);
      for (const v of chain.reverse()) {
        out.push(v);
        bytes += cost(v);
      }
    }
    return out;
  }

  /**
   * Adds a version from a snapshot. The versions of one key must come from old to new.
   * `finishImport` must follow.
   */
  import(v: VersionFields): void {
    const prev = this.index.get(v.key);
    const version = new Version(this.values, prev ? { ...v, key: prev.key } : v, prev);
    this.index.set(version.key, version);
    this.bytes += cost(version);
    this.imported.push(version);
  }

  private imported: Version[] = [];

  finishImport(revision: number, compacted: number): void {
    this.imported.sort((a, b) => a.mod - b.mod || a.sub - b.sub);
    for (const v of this.imported) this.history.push(v);
    this.imported = [];
    this.revision = revision;
    this.compacted = compacted;
  }

  /**
   * Releases all values, because another store replaces this one. This is deferred while a snapshot
   * of this store is being read, which would otherwise see whatever is next written at the same
   * offsets.
   */
  discard(): void {
    this.discarded = true;
    if (this.holds === 0) this.values.discard();
  }

  /**
   * Copies live values out of slabs that compactions have left sparse. Each call visits a batch of
   * keys. Returns true if there is more to do.
   */
  private defragment(): boolean {
    if (this.defragmentedUpTo === undefined && !this.values.isWasteful) return false;
    let count = 0;
    for (const head of this.index.after(this.defragmentedUpTo)) {
      for (let v: Version | undefined = head; v; v = v.prev) v.defragment();
      this.defragmentedUpTo = head.key;
      if (++count > DEFRAGMENT_BATCH_KEYS) return true;
    }
    this.defragmentedUpTo = undefined;
    return false;
  }

  private write(v: Version): Version {
    this.index.set(v.key, v);
    this.history.push(v);
    this.bytes += cost(v);
    return v;
  }
}

/**
 * Returns the version of a key that was alive at revision `at`, or undefined if the key didn't
 * exist then.
 */
export function versionAt(head: Version | undefined, at: number): Version | undefined {
  let v = head;
  while (v && v.mod > at) v = v.prev;
  return v && !isTombstone(v) ? v : undefined;
}

const getRangeEnd = ({ end }: KeyRange): Bytes | undefined => (end === NO_END ? undefined : end);
const cost = (v: Version) => v.key.length + v.size + VERSION_OVERHEAD_BYTES;
