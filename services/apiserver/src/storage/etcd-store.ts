import { type ApiError, apiError, isApiError } from "@flotilla/api";
import { type Clock, type Logger, Mutex, raceTimeout, Throttle } from "@flotilla/base";
import { RangeRequest } from "@flotilla/rpc/etcd";
import type { KeyValue } from "@flotilla/rpc/etcd/kv";
import type { Transformer } from "./encryption/transformer.ts";
import { type Entry, entryOfStored, isSameObject } from "./entry.ts";
import type { EtcdClient } from "./etcd/client.ts";
import { asExpired, tooLargeVersion } from "./etcd/errors.ts";
import { Feed } from "./etcd/feed.ts";
import { replay, toCacheChange } from "./etcd/history.ts";
import { ReadIndex } from "./etcd/read-index.ts";
import {
  buildGuardedTxn,
  getCurrentValue,
  getRevision,
  prefixEnd,
  type Step,
} from "./etcd/requests.ts";
import { FlushPacer } from "./flush-pacer.ts";
import { ETCD_PREFIX, resourceOfKey } from "./keys.ts";
import { WatchCache } from "./watch-cache.ts";

/**
 * How long a read waits for the cache to catch up. After that the client gets a retryable error.
 */
const MAX_CACHE_SYNC_MS = 5_000;
/**
 * The feed probes etcd every two seconds. After this long without success, the server reports that
 * it isn't ready.
 */
const MAX_SILENCE_MS = 15_000;
/** Upstream's shutdown ends at least this many watches per second. */
const MIN_WATCH_TERMINATION_RATE = 200;
/** Under load, events are sent at most this often. So several changes share one write per watch. */
const FLUSH_PERIOD_MS = 10;
/**
 * A change ages out of the caches after one to two periods. Upstream: DefaultEventFreshDuration.
 */
const HISTORY_PERIOD_MS = 75_000;
const MAX_WRITTEN = 1_000;
const NO_LEASE = "0";

export type WriteResult = { ok: true; entry: Entry } | { ok: false; current: Entry | undefined };

/**
 * A record that is written, or deleted, in the same transaction as an object. An example is the
 * record of a Service's node port.
 */
export type AuxiliaryWrite = Omit<Step, "lease">;

interface EtcdStoreOptions {
  /** Encrypts and decrypts the values of resources that are encrypted at rest. */
  transformer?: Transformer | undefined;
  /** How many changes each watch cache keeps for reconnecting clients. */
  maxHistory?: number | undefined;
  /**
   * Called if etcd was restored from a snapshot. The caches are useless then, and the server must
   * restart.
   */
  onRestored?: ((reason: string) => void) | undefined;
}

/**
 * The storage layer for API objects, like upstream's Cacher over etcd3. Reads are served from one
 * watch cache per resource (see keys.ts), and writes use compare-and-swap.
 */
export class EtcdStore {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly transformer: Transformer | undefined;
  private readonly client: EtcdClient;
  private readonly feed: Feed;
  private readonly readIndex: ReadIndex;
  private readonly caches = new Map<string, WatchCache>();
  private readonly maxHistory: number | undefined;
  private agedAtMs = 0;
  /** Each of these sends the events that a watch has collected. */
  private readonly pendingFlushes = new Set<() => void>();
  readonly revokeLease = (lease: string): Promise<void> => this.client.revokeLease(lease);
  private readonly pacer: FlushPacer;
  private loaded = false;
  /** The error for all watches, once etcd is known to have been restored. */
  private restored: ApiError | undefined;
  private readonly interruptListeners = new Set<(error?: ApiError) => void>();
  /**
   * The number of lists from etcd that have read objects of each resource. Most lists of clients
   * are served from the caches instead.
   */
  readonly lists = new Map<string, number>();
  /** Called after each request to etcd for objects, with upstream's name for the operation. */
  onRequest:
    | ((operation: string, resource: string, seconds: number, failed: boolean) => void)
    | undefined;
  /**
   * The revision of the first load. A cache that is created later begins
   * here, since its resource had neither objects nor changes before.
   */
  private loadRevision = 0;
  /**
   * Entries that this server has written, by revision. When the feed
   * delivers the same change, the cache uses this entry instead of a copy.
   */
  private readonly written = new Map<number, Entry>();
  /** Only one read of etcd's history runs at a time. */
  private readonly historyReads = new Mutex();

  constructor(
    clock: Clock,
    log: Logger,
    client: EtcdClient,
    { transformer, maxHistory, onRestored }: EtcdStoreOptions,
  ) {
    this.clock = clock;
    this.log = log;
    this.transformer = transformer;
    if (transformer) transformer.onReplaced = () => this.retryUnreadable();

    this.pacer = new FlushPacer(clock, FLUSH_PERIOD_MS, () => {
      for (const flush of this.pendingFlushes) flush();
      this.pendingFlushes.clear();
    });
    this.maxHistory = maxHistory;

    this.client = client;
    this.feed = new Feed(this.client, clock, log, {
      load: (revision, values) => this.load(revision, values),
      put: (kv) => this.put(kv),
      remove: (key, revision) => {
        const text = key.toString();
        this.cache(resourceOfKey(text)).remove(text, revision);
      },
      reached: (revision) => {
        // If part of the history was lost, the feed never delivers some of these writes, so they
        // are removed here.
        if (this.written.size > MAX_WRITTEN) {
          for (const at of this.written.keys()) if (at <= revision) this.written.delete(at);
        }
        this.ageHistories();
        this.pacer.changed();
      },
      lostLeader: () => {
        for (const listener of [...this.interruptListeners]) listener();
      },
      rolledBack:
        onRestored &&
        ((reason) => {
          this.restored = apiError("Expired", `etcd was restored from a snapshot: ${reason}`);
          for (const listener of [...this.interruptListeners]) listener(this.restored);
          onRestored(reason);
        }),
    });
    this.readIndex = new ReadIndex(() => this.feed.catchUp((revision) => this.waitFor(revision)));
  }

  async start(): Promise<void> {
    await this.feed.start();
  }

  stop(): void {
    this.feed.stop();
    this.pacer.stop();
    this.client.close();
  }

  get ready(): boolean {
    return this.loaded;
  }

  /** Reads from etcd. Resolves to the reason if that fails or takes too long. */
  ping(timeoutMs: number): Promise<string | undefined> {
    const read = this.client.range(RangeRequest.create({ key: Buffer.from(ETCD_PREFIX) })).then(
      () => undefined,
      (error: Error) => error.message,
    );
    return raceTimeout(this.clock, timeoutMs, read, () => "context deadline exceeded");
  }

  /** Returns why the caches can't be used at all, or undefined if they can. */
  get fault(): string | undefined {
    return this.restored?.message ?? (this.loaded ? undefined : "etcd is unavailable");
  }

  /** Returns why the caches get no changes, or undefined if they do. It only affects /readyz. */
  get staleness(): string | undefined {
    const { silenceMs } = this.feed;
    return silenceMs > MAX_SILENCE_MS
      ? `no response from etcd for ${Math.round(silenceMs / 1000)} s`
      : undefined;
  }

  /**
   * Returns the revision that the caches have reached. Lists return it as their resourceVersion.
   */
  get revision(): number {
    return this.feed.revision;
  }

  cache(resource: string): WatchCache {
    let cache = this.caches.get(resource);
    if (!cache) {
      cache = new WatchCache(this.loadRevision, this.maxHistory);
      this.caches.set(resource, cache);
    }
    return cache;
  }

  get resources(): ReadonlyMap<string, WatchCache> {
    return this.caches;
  }

  /** Resolves when the caches hold every write acknowledged before this call. */
  waitUntilFresh(): Promise<void> {
    if (this.restored) {
      return Promise.reject(
        apiError("ServiceUnavailable", this.restored.message, { retryAfterSeconds: 1 }),
      );
    }
    return this.readIndex.waitUntilFresh();
  }

  /**
   * Resolves when the caches have reached a revision that a client requests.
   * @throws ApiError Timeout with upstream's message "Too large resource version"
   */
  waitForRevision(revision: number): Promise<true> {
    // Only etcd knows whether the revision exists. If it does and the watch is stalled, this read
    // reopens the watch.
    if (revision > this.revision) {
      this.waitUntilFresh().catch((error) =>
        this.log.debug("could not read the revision of etcd", { error }),
      );
    }
    return this.waitFor(revision);
  }

  private async waitFor(revision: number): Promise<true> {
    if (await this.feed.waitFor(revision, MAX_CACHE_SYNC_MS)) return true;
    throw tooLargeVersion(revision, this.revision);
  }

  /** Calls `flush` once, after the changes that are being applied to the caches. */
  flushSoon(flush: () => void): void {
    this.pendingFlushes.add(flush);
  }

  /**
   * Returns whether the etcd member is considered to have a leader. While it has none, upstream's
   * Cacher is not ready, and serves no stale reads.
   */
  get hasLeader(): boolean {
    return this.feed.hasLeader;
  }

  /**
   * Checks that etcd has a leader.
   * @throws ApiError as upstream's Cacher does, while etcd refuses to be watched
   */
  requireLeader(): void {
    if (!this.hasLeader) {
      throw apiError("TooManyRequests", "storage is (re)initializing", { retryAfterSeconds: 1 });
    }
  }

  /**
   * Registers a listener for interruptions of watches, and returns a function that removes it. The
   * listener must end its watch: with an error that makes clients relist if etcd was restored from
   * a snapshot, and without one if the member has lost its leader, so that it would be stale.
   * @throws ApiError if either has happened already
   */
  onInterrupted(listener: (error?: ApiError) => void): () => void {
    if (this.restored) throw this.restored;
    this.requireLeader();

    this.interruptListeners.add(listener);
    return () => this.interruptListeners.delete(listener);
  }

  /**
   * Ends the open watches within `graceMs`, spread out so that they don't all reconnect at once.
   */
  async endWatches(graceMs: number): Promise<void> {
    const listeners = [...this.interruptListeners];
    const perSecond = Math.max((1000 * listeners.length) / graceMs, MIN_WATCH_TERMINATION_RATE);
    const throttle = new Throttle(this.clock, { perSecond, burst: 1 });

    await Promise.all(
      listeners.map(async (listener) => {
        await throttle.take();
        if (this.interruptListeners.has(listener)) listener();
      }),
    );
  }

  /** Reads the latest version of a key from etcd itself, not from the cache. */
  async read(key: string): Promise<Entry | undefined> {
    const { kvs } = await this.measured(
      "get",
      key,
      this.client.range(RangeRequest.create({ key: Buffer.from(key) })),
    );
    return kvs[0] && this.decodeEntry(kvs[0]);
  }

  /**
   * Lets watches of `resource` begin after `revision`, although the cache doesn't go back that far,
   * by reading etcd's history. This fills all caches at once, since clients tend to reconnect
   * together. It does nothing where upstream's watch would fail.
   * @throws ApiError Expired if etcd has compacted these changes, or if there are too many
   */
  async backfillHistory(resource: string, revision: number): Promise<void> {
    if (!this.canResume(resource, revision)) return;

    const run = async () => {
      const to = this.cache(resource).forgottenRevision;
      if (revision >= to) return;
      const changes = await replay(this.client, this.clock, revision, to);
      const byResource = Map.groupBy(changes, ({ key }) => resourceOfKey(key.toString()));
      for (const [storageResource, cache] of this.caches) {
        if (cache.forgottenRevision > to || cache.forgottenRevision < revision) continue;
        if (!this.canResume(storageResource, revision)) continue;

        const known = cache.forgottenRevision;
        const past = (byResource.get(storageResource) ?? []).filter(
          (change) => change.revision <= known,
        );
        cache.backfillHistory(
          revision,
          past.map((change) => toCacheChange(change, (kv) => this.decodeEntry(kv))),
        );
      }
    };
    return this.historyReads.runExclusive(run);
  }

  /**
   * Reads a page of a list at a past revision.
   * @throws ApiError Expired if the revision has been compacted
   */
  async readPage(
    prefix: string,
    after: string,
    limit: number,
    revision: number,
  ): Promise<{ entries: Entry[]; more: boolean; count: number }> {
    const key = Buffer.from(after > prefix ? `${after}\0` : prefix);
    const rangeEnd = prefixEnd(prefix);
    this.countList(resourceOfKey(prefix));
    try {
      const page = await this.measured(
        "list",
        prefix,
        this.client.range(RangeRequest.create({ key, rangeEnd, limit, revision })),
      );
      return {
        entries: page.kvs.map((kv) => this.decodeEntry(kv)),
        more: page.more,
        count: page.count,
      };
    } catch (error) {
      throw asExpired(error, revision);
    }
  }

  /**
   * Checks that etcd has not compacted this revision. Clients rely on old revisions expiring, even
   * those that a cache could serve.
   * @throws ApiError Expired
   */
  async checkKept(revision: number): Promise<void> {
    try {
      await this.client.range(
        RangeRequest.create({ key: Buffer.from(ETCD_PREFIX), revision, serializable: true }),
      );
    } catch (error) {
      throw asExpired(error, revision);
    }
  }

  create(key: string, value: Buffer, lease = NO_LEASE): Promise<WriteResult> {
    return this.swap(key, 0, value, lease);
  }

  /**
   * Writes a key only if it still has this revision, where 0 means that it doesn't exist.
   * @param auxiliaryWrites are changed together with the key. If one of them has another revision
   *   than expected, nothing is written
   * @param signal cancels the write, unless etcd has proposed it already
   */
  async swap(
    key: string,
    revision: number,
    value: Buffer,
    lease = NO_LEASE,
    auxiliaryWrites: readonly AuxiliaryWrite[] = [],
    signal?: AbortSignal,
  ): Promise<WriteResult> {
    const sealed = this.seal(key, value);
    const request = buildGuardedTxn([
      { key, revision, value: sealed, lease },
      ...auxiliaryWrites.map((one) => this.sealed(one)),
    ]);

    const { response, attempts } = await this.measured(
      revision === 0 ? "create" : "update",
      key,
      this.client.txn(request, signal),
    );
    if (response.succeeded) {
      return {
        ok: true,
        entry: this.writtenEntry(key, value, getRevision(response), lease, revision === 0),
      };
    }

    const kv = getCurrentValue(response);
    const current = kv && this.decodeEntry(kv);
    if (attempts > 1 && kv && current) {
      // An earlier attempt may have succeeded although its response was lost. Then the key already
      // has the new value, or an even newer one if a controller has changed the new object since.
      if (kv.value.equals(sealed)) return { ok: true, entry: current };
      const created = entryOfStored(key, value, kv.createRevision, lease);
      if (revision === 0 && isSameObject(created, current)) return { ok: true, entry: created };
    }
    return { ok: false, current };
  }

  /**
   * Deletes a key only if it still has this revision.
   * @returns the revision of the deletion, or the newer entry
   * @param auxiliaryWrites as for `swap`
   */
  async remove(
    key: string,
    revision: number,
    auxiliaryWrites: readonly AuxiliaryWrite[] = [],
    signal?: AbortSignal,
  ): Promise<{ ok: true; revision: number } | { ok: false; current: Entry | undefined }> {
    const request = buildGuardedTxn([
      { key, revision, value: undefined },
      ...auxiliaryWrites.map((one) => this.sealed(one)),
    ]);
    const { response, attempts } = await this.measured(
      "delete",
      key,
      this.client.txn(request, signal),
    );
    if (response.succeeded) return { ok: true, revision: getRevision(response) };
    const current = getCurrentValue(response);
    if (attempts > 1 && !current) return { ok: true, revision: getRevision(response) };
    return { ok: false, current: current && this.decodeEntry(current) };
  }

  grantLease(ttlSeconds: number): Promise<string> {
    return this.client.grantLease(ttlSeconds);
  }

  keepAlive(lease: string): Promise<number> {
    return this.client.keepAlive(lease);
  }

  /** Reports a request that has just been sent to `onRequest` when it ends. */
  private measured<T>(operation: string, key: string, request: Promise<T>): Promise<T> {
    const startedMs = this.clock.monotonic();
    const report = ({ failed }: { failed: boolean }) =>
      this.onRequest?.(
        operation,
        resourceOfKey(key),
        (this.clock.monotonic() - startedMs) / 1000,
        failed,
      );
    request.then(
      () => report({ failed: false }),
      () => report({ failed: true }),
    );
    return request;
  }

  /**
   * Returns whether a watch can resume at a revision. Upstream's cache begins at the server's
   * start, and is only sure to have recent changes. Events have no cache there, so theirs don't age
   * out.
   */
  private canResume(resource: string, revision: number): boolean {
    if (revision < this.loadRevision) return false;
    return resource === "events" || revision >= this.cache(resource).expiredRevision;
  }

  private ageHistories(): void {
    const nowMs = this.clock.monotonic();
    if (nowMs < this.agedAtMs + HISTORY_PERIOD_MS) return;

    this.agedAtMs = nowMs;
    for (const cache of this.caches.values()) cache.ageHistory();
  }

  private countList(resource: string): void {
    this.lists.set(resource, (this.lists.get(resource) ?? 0) + 1);
  }

  private load(revision: number, values: KeyValue[]): void {
    for (const resource of new Set(values.map(({ key }) => resourceOfKey(key.toString())))) {
      this.countList(resource);
    }
    if (!this.loaded) {
      this.loaded = true;
      this.loadRevision = revision;
      for (const cache of this.caches.values()) cache.begin(revision);
      for (const kv of values) this.take(kv, (cache, entry) => cache.load(entry));
      return;
    }
    // etcd compacted its history while this server had no watch. So the caches are diffed against
    // the new list, and each difference becomes an event.
    const existing = new Set<string>();
    for (const kv of values.sort((a, b) => a.modRevision - b.modRevision)) {
      existing.add(kv.key.toString());
      this.take(kv, (cache, entry) => cache.restore(entry));
    }
    for (const cache of this.caches.values()) cache.retain(existing, revision);
  }

  /** Retries decrypting the unreadable values. */
  private retryUnreadable(): void {
    for (const cache of this.caches.values()) {
      for (const { kv } of [...cache.unreadableValues.values()]) {
        this.take(kv, (_, entry) => cache.restore(entry));
      }
    }
    this.pacer.changed();
  }

  private writtenEntry(
    key: string,
    value: Buffer,
    revision: number,
    lease: string,
    isFirst: boolean,
  ): Entry {
    // etcd usually sends the response and the watch event together, so the feed may already have
    // cached the entry.
    const cached =
      revision <= this.feed.revision ? this.cache(resourceOfKey(key)).at(key, revision) : undefined;
    if (cached) return cached;
    const entry = entryOfStored(key, value, revision, lease);
    entry.isFirst = isFirst;
    if (revision > this.feed.revision) this.written.set(revision, entry);
    return entry;
  }

  private put(kv: KeyValue): void {
    const localWrite = this.written.size > 0 ? this.written.get(kv.modRevision) : undefined;
    // The auxiliary writes of a written key have the same revision.
    if (localWrite && localWrite.key === kv.key.toString()) {
      this.written.delete(kv.modRevision);
      this.cache(resourceOfKey(localWrite.key)).put(localWrite);
      return;
    }
    this.take(kv, (cache, entry) => cache.put(entry));
  }

  /**
   * Decodes a value from etcd and passes it to `into`. If a value can't be read, all others are
   * still served. Only requests for this object, and lists with it, get the error.
   */
  private take(kv: KeyValue, into: (cache: WatchCache, entry: Entry) => void): void {
    const key = kv.key.toString();
    const cache = this.cache(resourceOfKey(key));
    try {
      into(cache, this.decodeEntry(kv, key));
    } catch (error) {
      // Only a bad value leads to an API error here, even if a watch is the first to parse it.
      if (!isApiError(error)) throw error;
      const reason = error.message.replace("Internal error occurred: ", "");
      this.log.error("a stored value cannot be read", { key, error: reason });
      cache.markUnreadable(key, { reason, kv });
    }
  }

  private seal(key: string, value: Buffer): Buffer {
    return this.transformer?.seal(resourceOfKey(key), key, value) ?? value;
  }

  private sealed(auxiliaryWrite: AuxiliaryWrite): AuxiliaryWrite {
    return auxiliaryWrite.value
      ? { ...auxiliaryWrite, value: this.seal(auxiliaryWrite.key, auxiliaryWrite.value) }
      : auxiliaryWrite;
  }

  private decodeEntry(kv: KeyValue, key = kv.key.toString()): Entry {
    const { value, stale } = this.transformer?.open(resourceOfKey(key), key, kv.value) ?? {
      value: kv.value,
      stale: false,
    };
    const isFirst = kv.createRevision === kv.modRevision;
    return Object.assign(entryOfStored(key, value, kv.modRevision, kv.lease), { stale, isFirst });
  }
}
