import type { Store } from "./store.ts";
import { type Bytes, inRange, type KeyRange } from "./types.ts";
import { isTombstone, type Version } from "./version.ts";

export interface WatchSpec extends KeyRange {
  /** The first revision to deliver. 0 means from now on. */
  readonly start: number;
  readonly noPut: boolean;
  readonly noDelete: boolean;
}

/**
 * Receives a watcher's events. `events` and `compacted` are only called during `publish` or
 * `catchUp`.
 */
export interface WatchSink {
  /**
   * Returns whether the receiver can take more events. It is false until the receiver has consumed
   * earlier ones.
   */
  writable(): boolean;
  /**
   * Delivers all new matching versions up to some revision. The versions of one revision are never
   * split.
   */
  events(watcher: Watcher, versions: Version[]): void;
  /**
   * Called when a compaction has removed events that the watcher still needs. The watcher is
   * canceled.
   */
  compacted(watcher: Watcher, revision: number): void;
}

export interface Watcher {
  readonly spec: WatchSpec;
  readonly sink: WatchSink;
  /** Every matching event below this revision has been delivered. */
  next: number;
  state: "synced" | "behind" | "cancelled";
  /** The matching versions that the current `publish` has collected. */
  batch: Version[];
}

/**
 * How much one step of a lagging watcher may do: the number of versions to read and of bytes to
 * send.
 */
const MAX_CATCH_UP_VERSIONS = 2048;
const MAX_CATCH_UP_BYTES = 1 << 20;

/**
 * Delivers events to watchers in order, without gaps or duplicates, like etcd's watchableStore.
 * Invariants:
 * 1. A synced watcher has received everything up to `published`.
 * 2. An unsynced ("behind") watcher gets its events only from the store's history, starting at
 *    revision `next`.
 * 3. The hub queues nothing. A slow receiver becomes unsynced and later catches up from the
 *    history.
 */
export class WatchHub {
  private store: Store;
  private readonly byKey = new Map<Bytes, Set<Watcher>>();
  private readonly ranges = new Set<Watcher>();
  private readonly behind = new Set<Watcher>();
  private published: number;

  constructor(store: Store) {
    this.store = store;
    this.published = store.revision;
  }

  get size(): number {
    let n = this.ranges.size + this.behind.size;
    for (const set of this.byKey.values()) n += set.size;
    return n;
  }

  /** The number of watchers that need `catchUp`. */
  get lagging(): number {
    return this.behind.size;
  }

  watch(spec: WatchSpec, sink: WatchSink): Watcher {
    const next = spec.start === 0 ? this.store.revision + 1 : spec.start;
    const watcher: Watcher = { spec, sink, next, state: "behind", batch: [] };
    if (next > this.store.revision) {
      this.sync(watcher);
    } else {
      this.behind.add(watcher);
    }
    return watcher;
  }

  cancel(watcher: Watcher): void {
    if (watcher.state === "synced") this.unsync(watcher);
    this.behind.delete(watcher);
    watcher.state = "cancelled";
  }

  /** Sends everything that was written since the last call to all synced watchers. */
  publish(): void {
    const { history, revision } = this.store;
    if (revision === this.published) return;

    const from = this.published + 1;
    this.published = revision;
    if (this.byKey.size === 0 && this.ranges.size === 0) return;

    const touched: Watcher[] = [];
    for (let at = history.seek(from), v = history.at(at); v; v = history.at(++at)) {
      const exact = this.byKey.get(v.key);
      if (exact) for (const w of exact) collect(w, v, touched);
      for (const w of this.ranges) if (inRange(w.spec, v.key)) collect(w, v, touched);
    }

    for (const w of touched) {
      const { batch } = w;
      w.batch = [];
      if (w.sink.writable()) {
        w.next = revision + 1;
        w.sink.events(w, batch);
      } else {
        w.next = Math.max(w.next, from);
        this.unsync(w);
        w.state = "behind";
        this.behind.add(w);
      }
    }
  }

  /**
   * Moves each lagging watcher forward by one limited step. Returns true if at least one of them
   * can continue immediately.
   */
  catchUp(): boolean {
    let more = false;
    for (const w of this.behind) {
      if (!w.sink.writable()) continue;
      if (w.next < this.store.compacted) {
        this.cancel(w);
        w.sink.compacted(w, this.store.compacted);
        continue;
      }
      this.step(w);
      if (w.state === "behind") more = true;
    }
    return more;
  }

  /**
   * Makes all watchers continue from the new store's history, after a newer snapshot has replaced
   * the store.
   */
  rebase(store: Store): void {
    for (const w of [...this.ranges, ...[...this.byKey.values()].flatMap((set) => [...set])]) {
      this.unsync(w);
      w.next = Math.max(w.next, this.published + 1);
      w.state = "behind";
      this.behind.add(w);
    }
    this.store = store;
    this.published = store.revision;
  }

  private step(w: Watcher): void {
    const { history, revision } = this.store;
    const batch: Version[] = [];
    let at = history.seek(w.next);
    let last = revision;
    let bytes = 0;

    for (let seen = 0, v = history.at(at); v; v = history.at(++at), seen++) {
      // The events of one revision must be delivered together.
      if (
        (seen >= MAX_CATCH_UP_VERSIONS || bytes >= MAX_CATCH_UP_BYTES) &&
        v.mod !== history.at(at - 1)?.mod
      ) {
        last = v.mod - 1;
        break;
      }
      if (!inRange(w.spec, v.key) || !requested(w, v)) continue;
      batch.push(v);
      bytes += v.size;
    }

    // A watcher may be waiting for a future revision, so `next` must not decrease.
    w.next = Math.max(w.next, last + 1);
    if (last === revision) {
      this.behind.delete(w);
      this.sync(w);
    }
    if (batch.length > 0) w.sink.events(w, batch);
  }

  private sync(w: Watcher): void {
    w.state = "synced";
    if (w.spec.end !== undefined) {
      this.ranges.add(w);
    } else {
      const set = this.byKey.get(w.spec.key);
      if (set) {
        set.add(w);
      } else {
        this.byKey.set(w.spec.key, new Set([w]));
      }
    }
  }

  private unsync(w: Watcher): void {
    this.ranges.delete(w);
    const set = this.byKey.get(w.spec.key);
    set?.delete(w);
    if (set?.size === 0) this.byKey.delete(w.spec.key);
  }
}

function collect(w: Watcher, v: Version, touched: Watcher[]): void {
  if (v.mod < w.next || !requested(w, v)) return;
  if (w.batch.length === 0) touched.push(w);
  w.batch.push(v);
}

const requested = ({ spec }: Watcher, v: Version) =>
  isTombstone(v) ? !spec.noDelete : !spec.noPut;
