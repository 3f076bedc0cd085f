import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, PodDisruptionBudgets, Pods } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { EXPERIMENT_LABEL } from "../watch/loads.ts";
import { evictPods, listDrainedPods } from "./evict.ts";

/**
 * Evicts one of two pods, which its budget refuses at first.
 * @param currentHealthy how many of them are ready meanwhile
 */
async function evict(currentHealthy: number, allowedAfterMs: number) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const metadata = { name: "web", namespace: "shop", labels: { app: "web" } };
  const pods = api.seed(Pods, { metadata, spec: { containers: [] } });
  api.seed(PodDisruptionBudgets, {
    metadata,
    spec: { selector: { matchLabels: metadata.labels } },
    status: { disruptionsAllowed: 0, currentHealthy, desiredHealthy: 1, expectedPods: 2 },
  });

  const startMs = clock.monotonic();
  api.createSubresource = (async () => {
    if (clock.monotonic() - startMs < allowedAfterMs) throw apiError("TooManyRequests", "refused");
    await api.delete(Pods, "web", { namespace: "shop", gracePeriodSeconds: 0 });
  }) as ApiClient["createSubresource"];

  const signal = new AbortController().signal;
  const result = evictPods(pods, { clock, api, timeoutMs: 60_000, signal })
    .catch((error) => error)
    .then((error) => ({ error, seconds: Math.floor((clock.monotonic() - startMs) / 1000) }));
  await clock.advanceAsync(70_000);
  return result;
}

test("an eviction waits while a budget waits for another pod", async () => {
  assert.deepEqual(await evict(1, 20_000), { error: undefined, seconds: 20 });

  const { error, seconds } = await evict(1, Infinity);
  assert.deepEqual(
    [error.message, error.blocked, seconds],
    ["after 60 s, web is not evicted: refused", {}, 60],
  );
});

test("a budget that refuses although all pods are ready blocks it, without waiting for the timeout", async () => {
  const { error, seconds } = await evict(2, Infinity);
  assert.deepEqual([error.blocked, seconds], [{ budget: { namespace: "shop", name: "web" } }, 4]);
});

test("several budgets for one pod block its eviction at once", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const metadata = { name: "web", namespace: "shop" };
  const pods = api.seed(Pods, { metadata, spec: { containers: [] } });
  for (const name of ["a", "b"]) {
    api.seed(PodDisruptionBudgets, { metadata: { ...metadata, name }, spec: { selector: {} } });
  }
  api.createSubresource = () => Promise.reject(apiError("InternalError", "more than one"));

  const signal = new AbortController().signal;
  await assert.rejects(evictPods(pods, { clock, api, timeoutMs: 60_000, signal }), {
    message: /^web can't be evicted, because several PodDisruptionBudgets select it: a.+b$/,
    blocked: { hasSeveralBudgets: true },
  });
});

test("a drain isn't blocked by the clients of a workload", async () => {
  const api = new FakeApiClient(new FakeClock());
  const spec = { nodeName: "worker1", containers: [] };
  api.seed(Pods, { metadata: { name: "bare", namespace: "shop" }, spec });
  api.seed(Pods, {
    metadata: { name: "client", namespace: "shop", labels: { [EXPERIMENT_LABEL]: "test" } },
    spec,
  });

  const pods = await listDrainedPods(api, "worker1", undefined);
  assert.deepEqual(
    pods.map(({ metadata }) => metadata.name),
    ["bare"],
  );
});
