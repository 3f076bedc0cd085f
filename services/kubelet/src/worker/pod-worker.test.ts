import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { SyncError } from "../errors.ts";
import type { Pod } from "../pods/pod.ts";
import { PodWorker } from "./pod-worker.ts";

/** Fails every sync of a pod for ten minutes. Resolves to the delays between them, in seconds. */
async function measureDelays(reason: SyncError["reason"], isClusterStarting = false) {
  const clock = new FakeClock();
  const attemptsMs: number[] = [];
  const deps = {
    clock,
    random: seededRandom(1),
    log: silentLogger,
    api: { register() {} },
    events: { emit() {} },
    status: { current: () => ({}) },
    isClusterStarting: () => isClusterStarting,
  };
  async function beforeSync(): Promise<void> {
    attemptsMs.push(clock.monotonic());
    throw new SyncError(reason, "injected");
  }

  const shutdown = new AbortController();
  const pod = { metadata: { name: "web", namespace: "default" } } as Pod;
  new PodWorker(deps as never, pod, { beforeSync } as never, shutdown.signal).start();
  await clock.advanceAsync(600_000);
  shutdown.abort();

  assert.ok(attemptsMs.length > 10);
  return attemptsMs.slice(1).map((atMs, i) => (atMs - attemptsMs[i]!) / 1000);
}

test("a failed sync is repeated after 10 to 15 s, or after 1 to 1.5 s without a network", async () => {
  for (const delay of await measureDelays("FailedCreatePodSandBox")) {
    assert.ok(delay >= 10 && delay <= 15, `${delay} s`);
  }
  for (const delay of await measureDelays("NetworkNotReady")) {
    assert.ok(delay >= 1 && delay <= 1.5, `${delay} s`);
  }
});

test("the delay after a failed mount doubles up to 2m2s", async () => {
  const delays = await measureDelays("FailedMount");
  assert.deepEqual(delays.slice(0, 10), [0.5, 1, 2, 4, 8, 16, 32, 64, 122, 122]);
});

test("while the cluster starts, a pod doesn't back off", async () => {
  assert.deepEqual(new Set(await measureDelays("FailedMount", true)), new Set([0.5]));
});
