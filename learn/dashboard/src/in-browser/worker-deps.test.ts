import assert from "node:assert/strict";
import { test } from "node:test";
import { type WorkerOptions, workerDeps } from "./worker-deps.ts";

test("the clock is interpolated between worker messages, but doesn't run ahead of an overloaded cluster", () => {
  const worker: WorkerOptions["worker"] = { postMessage() {}, onmessage: null };
  let real_ms = 0;
  const { now } = workerDeps({ worker, real_ms: () => real_ms, now: 0, begin: { labs: "" }, savedPage: async () => "" });
  worker.onmessage!.call(worker as Worker, { data: { kind: "time", now: 5000, speed: 100, reached: 40 } } as MessageEvent);
  real_ms = 100;
  assert.equal(now(), 9000);
  real_ms = 60_000;
  assert.equal(now(), 15_000);
});
