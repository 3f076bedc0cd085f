import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { KeyedBackoff } from "./backoff.ts";
import { restartFaultsIn } from "./container-holds.ts";
import { RestartDelays } from "./restart-delays.ts";

test("the first restart has no delay, later ones wait 10 s, doubling up to 5 min", () => {
  const backoff = new KeyedBackoff();
  let nowMs = 1_000_000;
  const delays: number[] = [];
  for (let i = 0; i < 8; i++) {
    const leftMs = backoff.remainingMs("k", nowMs, nowMs);
    delays.push(leftMs / 1000);
    nowMs += leftMs;
    backoff.next("k", nowMs);
  }
  assert.deepEqual(delays, [0, 10, 20, 40, 80, 160, 300, 300]);
});

test("the backoff resets after a container has run long enough", () => {
  const backoff = new KeyedBackoff();
  backoff.next("k", 0);
  backoff.next("k", 1_000);
  assert.equal(backoff.remainingMs("k", 2_000_000, 2_000_000), 0);
  backoff.next("k", 2_000_000);
  assert.equal(backoff.delayMs("k"), 10_000);
});

test("an experiment can suspend the delays for a while, and its restarts don't count", (t) => {
  const directory = mkdtempSync(join(tmpdir(), "kubelet-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const clock = new FakeClock();
  const delays = new RestartDelays(clock, restartFaultsIn(directory), 300_000);
  const leftMs = () => delays.remainingMs("k", clock.now(), clock.now());
  delays.next("k", clock.now());
  assert.equal(leftMs(), 10_000);
  writeFileSync(join(directory, "no-backoff-until"), String(clock.now() + 5000));
  assert.equal(leftMs(), 0);
  delays.next("k", clock.now());
  clock.advance(5000);
  assert.equal(leftMs(), 10_000);
});

test("a fault keeps the containers of one pod stopped until it expires", (t) => {
  const directory = mkdtempSync(join(tmpdir(), "kubelet-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const clock = new FakeClock();
  const delays = new RestartDelays(clock, restartFaultsIn(directory), 300_000);
  const held = (uid: string) => ["a", "b"].filter((container) => delays.isHeld(uid, container));
  writeFileSync(join(directory, "keep-stopped.u1.first"), `${clock.now() + 1000}`);
  writeFileSync(join(directory, "keep-stopped.u1.second"), `${clock.now() + 2000} b`);
  assert.deepEqual([held("u1"), held("u")], [["a", "b"], []]);
  clock.advance(1000);
  assert.deepEqual(held("u1"), ["b"]);
  clock.advance(1000);
  assert.deepEqual(held("u1"), []);
});
