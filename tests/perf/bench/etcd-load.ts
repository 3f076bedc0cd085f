// Generates load on etcd with concurrent clients, and measures throughput and latency.
import { EtcdClient } from "../../../services/etcd/src/testing/client.ts";
import { guardedPut, page, watchPrefix } from "./etcd-requests.ts";
import { percentile, round } from "./measure.ts";

const VALUE = "x".repeat(1024);
const WORKERS = 100;
const PAGE = 500;
const WATCHERS = 200;
const WATCH_CONNECTIONS = 8;
const WATCH_WRITES = 300;
const READ_KEYS = 1000;

export interface Rate {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Number of failed calls. Absent if there were none. */
  readonly failed?: number;
}

export interface LoadMetrics {
  readonly writes: Rate;
  readonly reads: Rate;
  readonly serializableReads: Rate;
  readonly mixed: Rate;
  readonly ranges500: Rate;
  readonly kubernetesTxns: Rate;
  readonly sequentialWrite: Rate;
  readonly watchEventsPerSecond: number;
}

/** Runs all kinds of load against one member's URL, each for `seconds`. */
export async function clientLoad(leaderUrl: string, seconds: number): Promise<LoadMetrics> {
  const clients = Array.from({ length: 4 }, () => new EtcdClient(leaderUrl));
  const of = (n: number) => clients[n % clients.length]!;

  try {
    for (let i = 0; i < READ_KEYS; i += 50) {
      await Promise.all(Array.from({ length: 50 }, (_, n) => of(n).put(key("list", i + n), VALUE)));
    }

    const put = (n: number) => of(n).put(key("load", n), VALUE);
    const get = (n: number) => of(n).get(key("list", (n * 7) % READ_KEYS));
    await load(WORKERS, 1, put);
    const writes = await load(WORKERS, seconds, put);
    const reads = await load(WORKERS, seconds, get);
    const serializableReads = await load(WORKERS, seconds, (n) =>
      of(n).get(key("list", (n * 7) % READ_KEYS), "", true),
    );

    // A typical cluster makes one write for every four reads.
    const mixed = await load(WORKERS, seconds, (n) => (n % 5 === 0 ? put(n) : get(n)));
    const ranges500 = await load(8, seconds, (n) =>
      page(of(n), key("list", (n * 13) % (READ_KEYS - PAGE)), "list/", PAGE),
    );
    const kubernetesTxns = await load(WORKERS, seconds, createThenUpdate(of));
    const sequentialWrite = await load(1, Math.max(2, seconds / 2), (n) =>
      clients[0]!.put(key("alone", n), VALUE),
    );
    const watchEventsPerSecond = await fanOut(leaderUrl, clients[0]!);

    return {
      writes,
      reads,
      serializableReads,
      mixed,
      ranges500,
      kubernetesTxns,
      sequentialWrite,
      watchEventsPerSecond,
    };
  } finally {
    for (const c of clients) c.close();
  }
}

const key = (kind: string, n: number) => `${kind}/${String(n).padStart(8, "0")}`;

/**
 * Writes objects as Kubernetes does: they are created once, then updated with the revision of the
 * last write.
 */
function createThenUpdate(of: (n: number) => EtcdClient): (n: number) => Promise<void> {
  const known = new Map<string, number>();
  return async (n) => {
    const name = key("objects", n % 2000);
    const { succeeded, revision } = await guardedPut(of(n), name, VALUE, known.get(name) ?? 0);
    if (succeeded) known.set(name, revision);
  };
}

/**
 * Calls `call` with `workers` in parallel, each of which starts its next call when the previous one
 * has ended.
 */
export async function load(
  workers: number,
  seconds: number,
  call: (n: number) => Promise<unknown>,
): Promise<Rate> {
  const from = performance.now();
  const until = from + seconds * 1000;
  const tookMs: number[] = [];
  let n = 0;
  let failed = 0;

  const worker = async () => {
    while (performance.now() < until) {
      const started = performance.now();
      const ok = await call(n++).then(
        () => true,
        () => false,
      );
      if (ok) {
        tookMs.push(performance.now() - started);
      } else {
        failed++;
      }
    }
  };

  await Promise.all(Array.from({ length: workers }, worker));
  const elapsedSeconds = (performance.now() - from) / 1000;
  return {
    perSecond: round(tookMs.length / elapsedSeconds, 0),
    p50Ms: round(percentile(tookMs, 0.5)),
    p99Ms: round(percentile(tookMs, 0.99)),
    ...(failed > 0 ? { failed } : {}),
  };
}

/**
 * Returns how many events per second reach many watchers of one prefix while its keys are written.
 */
async function fanOut(url: string, writer: EtcdClient): Promise<number> {
  const clients = Array.from({ length: WATCH_CONNECTIONS }, () => new EtcdClient(url));

  let received = 0;
  const expected = WATCHERS * WATCH_WRITES;
  const { promise, resolve } = Promise.withResolvers<void>();
  const onEvents = (count: number) => {
    received += count;
    if (received === expected) resolve();
  };
  const cancels = await Promise.all(
    Array.from({ length: WATCHERS }, (_, i) =>
      watchPrefix(clients[i % clients.length]!, "watched/", onEvents),
    ),
  );

  const from = performance.now();
  let written = 0;
  const write = async () => {
    while (written < WATCH_WRITES) await writer.put(key("watched", written++), VALUE);
  };
  await Promise.all([write(), write(), write(), write()]);

  const late = new Promise<never>((_, reject) => {
    setTimeout(
      () => reject(new Error(`watchers got ${received} of ${expected} events`)),
      30_000,
    ).unref();
  });
  await Promise.race([promise, late]);
  const rate = expected / ((performance.now() - from) / 1000);

  for (const cancel of cancels) cancel();
  for (const c of clients) c.close();
  return round(rate, 0);
}
