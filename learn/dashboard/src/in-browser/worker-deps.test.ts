import assert from "node:assert/strict";
import { test } from "node:test";
import { type WorkerOptions, workerDeps } from "./worker-deps.ts";

test("the clock is interpolated between worker messages, but doesn't run ahead of an overloaded cluster", () => {
  const worker: WorkerOptions["worker"] = { postMessage() {}, onmessage: null };
  let realMs = 0;
  const { now } = workerDeps({
    worker,
    realMs: () => realMs,
    now: 0,
    begin: { labs: "" },
    savedPage: async () => "",
  });
  worker.onmessage!.call(
    worker as Worker,
    { data: { kind: "time", now: 5000, speed: 100, reached: 40 } } as MessageEvent,
  );
  realMs = 100;
  assert.equal(now(), 9000);
  realMs = 60_000;
  assert.equal(now(), 15_000);
});
