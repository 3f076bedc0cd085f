import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, Leases } from "@flotilla/api";
import { seededRandom, silentLogger, sleep } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { FakeApiClient } from "../fake/index.ts";
import { LeaderElector } from "./elector.ts";

function setup() {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const log: string[] = [];

  const candidate = (identity: string, ended = () => Promise.resolve()) => {
    const stop = new AbortController();
    const times = { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 2_000 };
    const deps = { client: api, clock, random: seededRandom(identity.length), log: silentLogger };
    const elector = new LeaderElector(deps, {
      namespace: "kube-system",
      name: "x",
      identity,
      ...times,
    });
    const done = elector.run(stop.signal, (signal) => {
      log.push(`${identity} leads`);
      return new Promise<void>((resolve) =>
        signal.addEventListener("abort", () => {
          log.push(`${identity} stops`);
          resolve(ended());
        }),
      );
    });
    return { elector, stop, done };
  };

  return { clock, api, log, candidate };
}

test("one instance leads while the other waits, and a clean stop hands over within one retry period", async () => {
  const { clock, api, log, candidate } = setup();
  const a = candidate("a");
  await clock.advanceAsync(10);
  const b = candidate("bb");
  await clock.advanceAsync(30_000);
  assert.deepEqual(log, ["a leads"]);
  assert.equal(b.elector.leader(), "a");
  a.stop.abort();
  await clock.advanceAsync(4_400);
  assert.equal(await a.done, "stopped");
  assert.deepEqual(log, ["a leads", "a stops", "bb leads"]);
  assert.equal(api.all(Leases)[0]!.spec?.leaseTransitions, 1);
  b.stop.abort();
});

test("a leader that cannot renew its lease stops before another starts", async () => {
  const { clock, api, log, candidate } = setup();
  const a = candidate("a");
  await clock.advanceAsync(10);
  const restore = api.react("*", "leases", () => {
    throw apiError("ServiceUnavailable", "down");
  });
  await clock.advanceAsync(11_000);
  assert.equal(await a.done, "lost");
  restore();
  const b = candidate("bb");
  await clock.advanceAsync(14_000);
  assert.deepEqual(log, ["a leads", "a stops"]);
  await clock.advanceAsync(6_000);
  assert.deepEqual(log, ["a leads", "a stops", "bb leads"]);
  b.stop.abort();
});

test("a stopping leader releases the lease once its work has stopped, unless that times out", async () => {
  for (const [workMs, holder] of [
    [1_000, ""],
    [60_000, "a"],
  ] as const) {
    const { clock, api, candidate } = setup();
    const a = candidate("a", () => sleep(clock, workMs));
    await clock.advanceAsync(10);
    a.stop.abort();
    await clock.advanceAsync(900);
    assert.equal(api.all(Leases)[0]!.spec?.holderIdentity, "a", "it still works");
    await clock.advanceAsync(5_000);
    assert.equal(await a.done, "stopped");
    assert.equal(api.all(Leases)[0]!.spec?.holderIdentity, holder);
  }
});

test("a renewal that hangs counts as failed at the deadline", async () => {
  const { clock, api, candidate } = setup();
  const a = candidate("a");
  await clock.advanceAsync(10);
  api.react("update", "leases", () => new Promise(() => {}));
  api.update = () => new Promise(() => {});
  await clock.advanceAsync(11_000);
  assert.equal(await a.done, "lost");
});

/** Starts a candidate half a second before the API server. */
async function startBeforeApi({ clock, api, candidate }: ReturnType<typeof setup>) {
  const restore = api.react("*", "leases", () => {
    throw apiError("ServiceUnavailable", "starting");
  });
  const early = candidate("early");
  await clock.advanceAsync(500);
  restore();
  return early;
}

test("the first leader of a new cluster doesn't wait for the retry period", async () => {
  const cluster = setup();
  const early = await startBeforeApi(cluster);
  await cluster.clock.advanceAsync(200);
  assert.deepEqual(cluster.log, ["early leads"]);
  early.stop.abort();
});

test("an existing lease is only taken after the retry period, even if it is free", async () => {
  const cluster = setup();
  const previous = cluster.candidate("a");
  await cluster.clock.advanceAsync(10);
  previous.stop.abort();
  await cluster.clock.advanceAsync(10);

  const early = await startBeforeApi(cluster);
  await cluster.clock.advanceAsync(1_499);
  assert.equal(early.elector.isLeader(), false);
  await cluster.clock.advanceAsync(2_500);
  assert.equal(early.elector.isLeader(), true);
  early.stop.abort();
});
