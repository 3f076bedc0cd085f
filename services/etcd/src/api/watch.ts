import { Reader } from "@flotilla/base/protobuf/reader.ts";
import {
  isTombstone,
  type KeyRange,
  type Version,
  type Watcher,
  type WatchSink,
} from "@flotilla/mvcc";
import { decode, goError, RpcError } from "@flotilla/rpc";
import type { WatchCreateRequest } from "@flotilla/rpc/etcd";
import * as rpc from "@flotilla/rpc/etcd";
import type { Router, StreamCall, Writer } from "@flotilla/rpc/transport";
import { encodeResponseFrame } from "../codec/kv-responses.ts";
import type { ApiContext } from "./context.ts";
import { EventCache } from "./event-cache.ts";

/** Size of gRPC's own overhead, as etcd counts it. */
const GRPC_OVERHEAD_BYTES = 512 << 10;
const NOPUT = 0;

const COMPACTED = "etcdserver: mvcc: required revision has been compacted";

interface ActiveWatch {
  readonly id: number;
  readonly watcher: Watcher;
  readonly prevKv: boolean;
  readonly fragment: boolean;
  readonly progress: boolean;
  /** True if something was sent since the last round of progress notifications. */
  sentEvents: boolean;
}

/** Serves etcdserverpb.Watch, where one stream carries many watches. */
export function serveWatch(
  router: Router,
  c: ApiContext,
  progressNotifyMs: number,
): { stop(): void } {
  const sessions = new Set<WatchSession>();
  const cache = new EventCache();
  router.streaming("/etcdserverpb.Watch/Watch", (call) => {
    const session = new WatchSession(c, call, cache);
    sessions.add(session);
    call.onClose = () => {
      session.close();
      sessions.delete(session);
    };
  });
  const timer = c.clock.setInterval(() => {
    for (const session of sessions) session.progressDue();
  }, progressNotifyMs);
  return { stop: () => timer.cancel() };
}

class WatchSession implements WatchSink {
  private readonly open = new Map<number, ActiveWatch>();
  private readonly byWatcher = new Map<Watcher, ActiveWatch>();
  private next = 0;
  private readonly c: ApiContext;
  private readonly call: StreamCall;
  private readonly cache: EventCache;

  constructor(c: ApiContext, call: StreamCall, cache: EventCache) {
    this.c = c;
    this.call = call;
    this.cache = cache;
    call.open();
    call.onMessage = (bytes) => this.request(bytes);
    call.onDrain = () => c.replica.schedule();
  }

  writable(): boolean {
    return this.call.writable;
  }

  events(watcher: Watcher, versions: Version[]): void {
    const open = this.byWatcher.get(watcher);
    if (!open) return;
    open.sentEvents = true;
    const { revision } = this.c.replica.stateMachine.store;
    if (open.fragment) return this.sendFragments(open, versions, revision);
    const events = this.cache.join(versions, open.prevKv, revision);
    this.send(open.id, revision, (w) => w.raw(events), events.length);
  }

  compacted(watcher: Watcher, revision: number): void {
    const open = this.byWatcher.get(watcher);
    if (!open) return;
    this.forget(open);
    this.send(open.id, this.c.replica.stateMachine.store.revision, (w) => {
      w.bool(0x20, true).int(0x28, revision).text(0x32, COMPACTED);
    });
  }

  close(): void {
    for (const { watcher } of this.open.values()) this.c.replica.stateMachine.watch.cancel(watcher);
    this.open.clear();
    this.byWatcher.clear();
  }

  progressDue(): void {
    for (const open of this.open.values()) {
      if (open.progress && !open.sentEvents && open.watcher.state === "synced") {
        this.send(open.id, this.c.replica.stateMachine.store.revision);
      }
      open.sentEvents = false;
    }
  }

  private request(bytes: Buffer): void {
    const r = new Reader(bytes);
    for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
      if (tag === 0x0a) {
        this.admit(decode(rpc.WatchCreateRequest, r.bytes()));
      } else if (tag === 0x12) {
        this.cancel(decode(rpc.WatchCancelRequest, r.bytes()).watchId);
      } else if (tag === 0x1a) {
        r.message();
        this.progress();
      } else {
        r.skip(tag);
      }
    }
  }

  /**
   * Creates a watch if the caller may read its keys. A rejection is sent as a response and leaves
   * the stream open.
   */
  private admit(request: WatchCreateRequest): void {
    const reject = (error: unknown) => {
      if (!(error instanceof RpcError)) return this.call.fail(error);
      const { revision } = this.c.replica.stateMachine.store;
      this.send(-1, revision, (w) =>
        w.bool(0x18, true).bool(0x20, true).text(0x32, goError(error.code, error.message)),
      );
    };

    const { call } = this;
    const caller = {
      headers: call.headers,
      session: call.session,
      get canceled() {
        return call.canceled;
      },
      fail: reject,
    };

    try {
      this.c.access.run(caller, (authInfo) => {
        const range = toKeyRange(request);
        this.c.replica.stateMachine.auth.requireRead(authInfo, range);
        this.create(request, range);
      });
    } catch (error) {
      reject(error);
    }
  }

  private create(request: WatchCreateRequest, { key, end }: KeyRange): void {
    const { store, watch } = this.c.replica.stateMachine;

    let id = request.watchId;
    if (id === 0) {
      while (this.open.has(this.next)) this.next++;
      id = this.next++;
    } else if (this.open.has(id)) {
      return this.send(-1, store.revision, (w) =>
        w
          .bool(0x18, true)
          .bool(0x20, true)
          .text(0x32, "mvcc: duplicate watch ID provided on the WatchStream"),
      );
    }

    if (end !== undefined && end !== "\0" && key >= end) {
      return this.send(-1, store.revision, (w) =>
        w.bool(0x18, true).bool(0x20, true).text(0x32, "mvcc: watcher range is empty"),
      );
    }

    this.send(id, store.revision, (w) => w.bool(0x18, true));

    const filters = request.filters as number[];
    const spec = {
      key,
      end,
      start: Math.max(0, request.startRevision),
      noPut: filters.includes(NOPUT),
      noDelete: filters.includes(1),
    };
    const watcher = watch.watch(spec, this);

    const open: ActiveWatch = {
      id,
      watcher,
      prevKv: request.prevKv,
      fragment: request.fragment,
      progress: request.progressNotify,
      sentEvents: false,
    };
    this.open.set(id, open);
    this.byWatcher.set(watcher, open);
    if (watcher.state === "behind") this.c.replica.schedule();
  }

  private cancel(id: number): void {
    const open = this.open.get(id);
    if (!open) return;
    this.c.replica.stateMachine.watch.cancel(open.watcher);
    this.forget(open);
    this.send(id, this.c.replica.stateMachine.store.revision, (w) => w.bool(0x20, true));
  }

  /**
   * Sends the current revision if every watch of the stream has received all events up to it.
   * Otherwise it sends nothing.
   */
  private progress(): void {
    const { store, watch } = this.c.replica.stateMachine;
    watch.publish();
    for (const { watcher } of this.open.values()) if (watcher.state !== "synced") return;
    this.send(-1, store.revision);
  }

  private sendFragments(open: ActiveWatch, versions: Version[], revision: number): void {
    const fragmentBytes = this.c.limits.maxRequestBytes + GRPC_OVERHEAD_BYTES;
    for (let from = 0; from < versions.length;) {
      let to = from;
      for (let bytes = 0; to < versions.length && (to === from || bytes < fragmentBytes); to++) {
        bytes += estimateSize(versions[to]!);
      }
      const events = this.cache.join(versions.slice(from, to), open.prevKv, revision);
      this.send(
        open.id,
        revision,
        (w) => w.bool(0x38, to < versions.length).raw(events),
        events.length,
      );
      from = to;
    }
  }

  private forget(open: ActiveWatch): void {
    this.open.delete(open.id);
    this.byWatcher.delete(open.watcher);
  }

  private send(id: number, revision: number, body: (w: Writer) => void = () => {}, size = 0): void {
    this.call.sendFramed(
      encodeResponseFrame(size + 64, (w) => {
        this.c.header.write(w, revision, this.c.replica.node.term).int(0x10, id);
        body(w);
      }),
    );
  }
}

/** Returns the range to watch. As in etcd, an empty key means the smallest possible key. */
const toKeyRange = ({ key, rangeEnd }: WatchCreateRequest): KeyRange => ({
  key: key.length === 0 ? "\0" : key.toString("latin1"),
  end: rangeEnd.length === 0 ? undefined : rangeEnd.toString("latin1"),
});

const estimateSize = (v: Version) =>
  v.key.length + v.size + (v.prev && !isTombstone(v.prev) ? v.prev.size : 0) + 64;
