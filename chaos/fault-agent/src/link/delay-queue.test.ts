import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { DelayQueue } from "./delay-queue.ts";

test("packets are sent in order of their due time, and flushed when the fault is healed", () => {
  const clock = new FakeClock();
  const startMs = clock.monotonic();
  const sent: string[] = [];
  const queue = new DelayQueue(clock, (frame) =>
    sent.push(`${clock.monotonic() - startMs} ${frame}`),
  );
  const add = (text: string, atMs: number) =>
    queue.add({ atMs: startMs + atMs, frame: Buffer.from(text) });
  add("at once", 0);
  add("c", 30);
  add("a", 10);
  add("b", 20);
  for (let i = 0; i < 20; i++) clock.advance(1);
  assert.deepEqual(sent, ["0 at once", "10 a", "20 b"]);
  add("d", 1000);
  queue.open();
  add("e", 2000);
  assert.deepEqual(sent.slice(3), ["20 c", "20 d", "20 e"]);
});
