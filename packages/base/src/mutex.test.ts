import assert from "node:assert/strict";
import { test } from "node:test";
import { KeyedMutex, Mutex } from "./mutex.ts";

test("a mutex runs functions one at a time and in order, even after one has failed", async () => {
  const mutex = new Mutex();
  const gate = Promise.withResolvers<void>();
  const started = Promise.withResolvers<void>();
  const steps: string[] = [];
  const first = mutex.runExclusive(async () => {
    started.resolve();
    await gate.promise;
    steps.push("first");
    throw new Error("first failed");
  });
  const failed = assert.rejects(first, /first failed/);
  const second = mutex.runExclusive(() => steps.push("second"));
  await started.promise;
  assert.equal(mutex.pending, 2);
  gate.resolve();
  await mutex.drained();
  assert.deepEqual(steps, ["first", "second"]);
  assert.equal(mutex.pending, 0);
  assert.equal(await second, 2);
  await failed;
});

test("a keyed mutex only blocks functions with the same key, and forgets unused keys", async () => {
  const mutex = new KeyedMutex();
  const gate = Promise.withResolvers<void>();
  const steps: string[] = [];
  void mutex.runExclusive("a", () => gate.promise);
  void mutex.runExclusive("a", () => steps.push("a"));
  await mutex.runExclusive("b", () => steps.push("b"));
  assert.deepEqual(steps, ["b"]);
  gate.resolve();
  await mutex.drained();
  assert.deepEqual(steps, ["b", "a"]);
  assert.equal(mutex.size, 0);
});
