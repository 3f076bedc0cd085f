import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { FailureWatch, lastError } from "./failures.ts";
import type { ComponentStatus } from "./machine.ts";

const status = (restarts: number, state: ComponentStatus["state"]): ComponentStatus => ({
  name: "kube-apiserver-cp1",
  component: "kube-apiserver",
  machine: "cp1",
  pid: 0,
  state,
  restarts,
});

test("a component that ends again and again is named with its reason, one that ended once is waited for", async () => {
  const clock = new FakeClock();
  let now = status(7, "running");
  const watch = new FailureWatch(
    clock,
    async () => [now],
    () => "Error: unknown flag: --x",
  );
  await watch.check();
  clock.advance(10_000);
  const look = () => {
    clock.advance(1000);
    return watch.check();
  };
  now = status(8, "exited");
  await look();
  now = status(0, "running"); // a new pod
  await look();
  now = status(2, "exited");
  await assert.rejects(look, /kube-apiserver on cp1 keeps crashing: Error: unknown flag: --x; see `flotilla logs kube-apiserver@cp1`/);
});

test("a component that was too late to renew its lease is waited for, however often", async () => {
  const clock = new FakeClock();
  let restarts = 0;
  let why = "crashed: leaderelection lost";
  const watch = new FailureWatch(
    clock,
    async () => [status(restarts, "running")],
    () => why,
  );
  for (; restarts < 10; restarts++) {
    await watch.check();
    clock.advance(5000);
  }
  why = "crashed: unknown flag";
  await assert.rejects(watch.check(), /crashed: unknown flag/);
});

test("restarts from before a start of the cluster don't count, though the runtime tells them only after a moment", async () => {
  const clock = new FakeClock();
  let now = status(0, "exited"); // what is known until the runtime answers
  const watch = new FailureWatch(
    clock,
    async () => [now],
    () => undefined,
  );
  await watch.check();
  now = status(5, "running");
  clock.advance(10_000);
  await watch.check();
});

for (const [log, reason] of [
  ['{"level":"info","msg":"a"}\nError: unknown flag: --x\nSee \'kube-apiserver --help\'.\n', "Error: unknown flag: --x"],
  ['{"level":"error","error":{"message":"ENOENT: x"},"msg":"could not start"}\n{"level":"info","msg":"b"}\n', "could not start: ENOENT: x"],
  ['{"level":"error","error":"gone","msg":"crashed"}\n{"level":"er', "crashed: gone"],
  ["", undefined],
] as const) {
  test(`the last error of ${JSON.stringify(log).slice(0, 50)}`, () => assert.equal(lastError(log), reason));
}
