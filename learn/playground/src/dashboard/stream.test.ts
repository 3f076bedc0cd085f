import assert from "node:assert/strict";
import { test } from "node:test";
import { applyFrame, type Entry, type Frame } from "@flotilla/recording";
import { streamTo } from "./stream.ts";

const node = (state: "running" | "dead"): Entry => ({
  role: "worker",
  address: "172.30.0.21",
  state,
});
const change = (at: number, state: "running" | "dead"): Frame => ({
  at,
  entries: { "node/worker1": node(state) },
  events: [{ type: "node-changed", at, node: "node/worker1", state }],
});
/** Flushes pending microtasks. */
const flush = () => new Promise((resolve) => setImmediate(resolve));

test("a slow dashboard gets fewer frames, but misses no changes", async () => {
  const frames: Frame[] = [];
  const listeners = new Map<string, () => void>();
  const pauses: (() => void)[] = [];
  let emit: (frame: Frame) => void = () => {};
  let isSubscribed = true;

  streamTo(
    {
      send: (text) => void frames.push(JSON.parse(text)),
      on: (event, listener) => void listeners.set(event, () => listener("")),
    },
    {
      subscribe(subscriber) {
        emit = subscriber;
        subscriber({
          at: 0,
          full: true,
          entries: { "node/worker1": node("running"), "node/worker2": node("running") },
          events: [],
        });
        return () => (isSubscribed = false);
      },
    },
    () => new Promise((resolve) => void pauses.push(resolve)),
  );

  const hasRead = async () => {
    listeners.get("read")!();
    await flush();
  };
  const timeHasPassed = async () => {
    for (const end of pauses.splice(0)) end();
    await flush();
  };

  assert.equal(frames.length, 1);

  emit(change(50, "dead"));
  await timeHasPassed();
  emit(change(100, "running"));
  assert.equal(frames.length, 1, "the page hasn't read the first frame");
  await hasRead();
  assert.deepEqual(
    frames[1]!.events.map(({ at }) => at),
    [50, 100],
  );

  emit({ at: 150, entries: { "node/worker2": null }, events: [] });
  await hasRead();
  assert.equal(frames.length, 2, "the page gets time to draw");
  await timeHasPassed();
  const table = frames.reduce(applyFrame, new Map());
  assert.deepEqual([...table], [["node/worker1", node("running")]]);

  listeners.get("close")!();
  assert.equal(isSubscribed, false);
});
