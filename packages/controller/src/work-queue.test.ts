import assert from "node:assert/strict";
import { test } from "node:test";
import { ApiError, apiError, Nodes, Pods } from "@flotilla/api";
import { seededRandom, silentLogger, sleep } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { Reconciler, TerminalError } from "./reconciler.ts";
import { WorkQueue } from "./work-queue.ts";

test("a key is in the queue at most once and never given to two workers", async () => {
  const clock = new FakeClock();
  const q = new WorkQueue({ clock, random: seededRandom(1) });
  q.add("a");
  q.add("a");
  assert.equal(q.length, 1);
  assert.equal(await q.take(), "a");
  q.add("a");
  assert.equal(q.length, 0);
  q.done("a");
  assert.equal(q.length, 1);
});

test("if a key is added with several delays, the earliest counts", async () => {
  const clock = new FakeClock();
  const q = new WorkQueue({ clock, random: seededRandom(1) });
  q.addAfter("a", 500);
  q.addAfter("a", 100);
  q.addAfter("a", 900);
  clock.advance(100);
  assert.equal(q.length, 1);
  assert.equal(await q.take(), "a");
  q.done("a");
  clock.advance(1_000);
  assert.equal(q.length, 0);
});

test("a delay of months is cut to the longest that a timer supports", () => {
  const clock = new FakeClock();
  const q = new WorkQueue({ clock, random: seededRandom(1) });
  q.addAfter("a", 2 ** 31 * 1000);
  assert.equal(clock.nextTimerMs(), 2 ** 31 - 1);
  q.close();
});

test("a reconciler backs off after errors, requeues on request, and does not retry terminal errors", async () => {
  const clock = new FakeClock();
  const stop = new AbortController();
  const at: string[] = [];
  const script: Record<string, (() => unknown)[]> = {
    retry: [
      () => Promise.reject(apiError("Conflict", "x")),
      () => Promise.reject(new Error("y")),
      () => undefined,
    ],
    later: [() => ({ requeueAfterMs: 1_000 }), () => undefined],
    gone: [
      () =>
        Promise.reject(
          new ApiError({
            ...apiError("Forbidden", "x").status,
            details: { causes: [{ reason: "NamespaceTerminating" }] },
          }),
        ),
    ],
    never: [() => Promise.reject(new TerminalError("z"))],
  };

  const reconcile = async (key: string) => {
    at.push(`${key}@${clock.monotonic()}`);
    return (await script[key]!.shift()!()) as any;
  };
  const r = new Reconciler(
    { clock, random: seededRandom(1), log: silentLogger },
    { name: "t", reconcile },
  );

  r.start(stop.signal);
  for (const key of Object.keys(script)) r.queue.add(key);
  await clock.advanceAsync(5_000);

  assert.deepEqual(at, [
    "retry@0",
    "later@0",
    "gone@0",
    "never@0",
    "retry@5",
    "retry@15",
    "later@1000",
  ]);
  stop.abort();
});

test("keys that keep requeueing themselves do not block the event loop and are slowed down", async () => {
  const clock = new FakeClock();
  const stop = new AbortController();
  const processed: Record<string, number[]> = { self: [], ping: [], pong: [], soon: [], calm: [] };
  const slowed: string[] = [];
  const warned: string[] = [];
  const queue = () => ({ added() {}, taken() {}, dropped() {}, retried() {}, processed() {} });
  const metrics = { queue, slowed: (name: string) => slowed.push(name) };
  const log = {
    ...silentLogger,
    warn: (_: string, keys?: object) => warned.push((keys as { key: string }).key),
  };

  const r: Reconciler = new Reconciler(
    { clock, random: seededRandom(1), log, metrics },
    {
      name: "t",
      workers: 2,
      reconcile: async (key) => {
        processed[key]!.push(clock.monotonic());
        if (key === "self") r.queue.add("self");
        if (key === "ping") r.queue.add("pong");
        if (key === "pong") r.queue.add("ping");
        return key === "soon" ? { requeueAfterMs: 0 } : undefined;
      },
    },
  );

  r.start(stop.signal);
  for (const key of ["self", "ping", "soon"]) r.queue.add(key);
  for (let s = 0; s < 60; s++) {
    r.queue.add("calm");
    await clock.advanceAsync(1_000);
  }

  for (const key of ["self", "ping", "pong", "soon"]) {
    const times = processed[key]!;
    assert.ok(
      times.length > 100 && times.length < 600,
      `${key}: ${times.length} times in a minute`,
    );
    assert.ok(times.at(-1)! > 58_000, `${key} is still processed`);
  }

  // Keys that are added externally are not delayed.
  assert.deepEqual(
    processed["calm"],
    Array.from({ length: 60 }, (_, s) => s * 1_000),
  );
  assert.ok(slowed.length > 100);

  // ping and pong queue each other, so delaying ping is enough to slow both.
  assert.deepEqual(warned.sort(), ["ping", "self", "soon"]);
  stop.abort();
});

test("a stop waits for running workers and starts no further keys", async () => {
  const clock = new FakeClock();
  const stop = new AbortController();
  const log: string[] = [];
  const reconcile = async (key: string) => {
    log.push(`${key} begins`);
    await sleep(clock, 1_000);
    log.push(`${key} ends`);
  };
  const r = new Reconciler(
    { clock, random: seededRandom(1), log: silentLogger },
    { name: "t", reconcile },
  );
  r.start(stop.signal);
  r.queue.add("a");
  r.queue.add("b");
  await clock.advanceAsync(10);
  stop.abort();
  void r.stopped().then(() => log.push("stopped"));
  await clock.advanceAsync(10_000);
  assert.deepEqual(log, ["a begins", "a ends", "stopped"]);
});

test("a cache that never syncs is reported as a fault", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const stop = new AbortController();
  const errors: unknown[] = [];
  const log = { ...silentLogger, error: (_: string, keys?: object) => errors.push(keys) };
  const deps = { clock, random: seededRandom(1), log, client: api };

  const refuse = api.react("list", "nodes", () => {
    throw apiError("Forbidden", "no");
  });
  const informers = createInformerFactory(deps);
  const processed: string[] = [];
  const reads = [informers.informer(Pods), informers.informer(Nodes)];
  const r = new Reconciler(deps, {
    name: "t",
    reads,
    reconcile: async (key) => void processed.push(key),
  });

  r.start(stop.signal);
  informers.start(stop.signal);
  r.queue.add("a");
  await clock.advanceAsync(119_000);
  assert.deepEqual(errors, []);

  await clock.advanceAsync(2_000);
  assert.deepEqual(errors, [{ resources: ["nodes"] }]);
  assert.deepEqual(processed, []);

  // The workers still start if the list succeeds later.
  refuse();
  await clock.advanceAsync(2_000);
  assert.deepEqual(processed, ["a"]);
  stop.abort();
});

test("metrics count each waiting key once, and its wait includes the time until its worker has finished", async () => {
  const clock = new FakeClock();
  const calls: string[] = [];
  const record = (name: string) => (value?: number) =>
    void calls.push(`${name} ${value ?? ""}`.trim());
  const metrics = {
    added: record("added"),
    taken: record("taken"),
    dropped: record("dropped"),
    retried: record("retried"),
    processed() {},
  };
  const queue = new WorkQueue({ clock, random: seededRandom(1) }, { metrics });

  queue.add("a");
  queue.add("a");
  clock.advance(2000);
  await queue.take();

  queue.add("a");
  queue.add("a");
  clock.advance(3000);
  queue.done("a");
  await queue.take();

  queue.addRateLimited("a");
  queue.add("b");
  queue.close();

  assert.deepEqual(calls, [
    "added",
    "taken 2",
    "added",
    "taken 3",
    "retried",
    "added",
    "dropped 1",
  ]);
});

test("changes during a key's cooldown are batched until it ends, and other keys don't wait for it", async () => {
  const clock = new FakeClock();
  const queue = new WorkQueue({ clock, random: seededRandom(1) });
  queue.add("a");
  queue.done((await queue.take())!, 100);
  for (const key of ["a", "b", "a"]) queue.add(key);
  assert.equal(await queue.take(), "b");
  await clock.advanceAsync(99);
  assert.equal(queue.length, 0);
  await clock.advanceAsync(1);
  assert.equal(queue.length, 1);
});

test("the backoff ends at 1,000 s, and a key is dropped after its last retry", async () => {
  const clock = new FakeClock();
  const q = new WorkQueue({ clock, random: seededRandom(1) }, { maxRetries: 20 });

  for (let retry = 0; retry < 20; retry++) {
    q.addRateLimited("a");
    clock.advance(Math.min(5 * 2 ** retry, 1_000_000) - 1);
    assert.equal(q.length, 0);
    clock.advance(1);
    assert.equal(q.length, 1);
    q.done((await q.take())!);
  }

  q.addRateLimited("a");
  clock.advance(2_000_000);
  assert.equal(q.length, 0);
});

test("after 100 retries at once, a queue makes 10 per second", () => {
  const clock = new FakeClock();
  const q = new WorkQueue({ clock, random: seededRandom(1) });
  for (let key = 0; key < 200; key++) q.addRateLimited(String(key));
  clock.advance(1_050);
  assert.equal(q.length, 110);
});
