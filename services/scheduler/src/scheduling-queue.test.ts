import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { SchedulingQueue } from "./scheduling-queue.ts";

const pod = (name: string, priority = 0): Pod => ({
  metadata: { namespace: "d", name, uid: name },
  spec: { priority, containers: [{ name: "c", image: "i" }] },
});

function setUp() {
  const clock = new FakeClock();
  const queue = new SchedulingQueue(
    { clock, random: seededRandom(1) },
    (plugin, event) => plugin === "Fit" && event === "pod-removed",
    {
      initialMs: 1_000,
      maxMs: 10_000,
    },
  );
  const fit = new Set(["Fit"]);
  const pop = () => queue.pop()?.metadata.name;
  return { clock, queue, fit, pop };
}

test("pods with higher priority come first, then older ones", () => {
  const { queue, pop } = setUp();
  for (const p of [pod("a"), pod("b", 5), pod("c"), pod("d", 5)]) queue.set(p, { changed: false });
  assert.deepEqual([pop(), pop(), pop(), pop(), pop()], ["b", "d", "a", "c", undefined]);
});

test("an unschedulable pod waits for an event that its plugins are registered for, and for its backoff", () => {
  const { clock, queue, fit, pop } = setUp();
  queue.set(pod("a"), { changed: false });
  pop();
  queue.failed(pod("a"), fit);
  queue.onClusterEvent("node-changed");
  clock.advance(60_000);
  assert.equal(pop(), undefined);
  queue.onClusterEvent("pod-removed");
  assert.equal(pop(), "a");
  queue.failed(pod("a"), fit);
  queue.onClusterEvent("pod-removed");
  assert.deepEqual([pop(), queue.nextWakeMs()], [undefined, 2_000]);
  clock.advance(2_000);
  assert.equal(pop(), "a");
});

test("the backoff doubles up to ten seconds", () => {
  const { clock, queue, pop } = setUp();
  queue.set(pod("a"), { changed: false });
  const backoffs = [];
  for (let i = 0; i < 6; i++) {
    pop();
    queue.retry(pod("a"));
    backoffs.push(queue.nextWakeMs());
    clock.advance(10_000);
  }
  assert.deepEqual(backoffs, [1_000, 2_000, 4_000, 8_000, 10_000, 10_000]);
});

test("an unschedulable pod without relevant events is retried after five minutes", () => {
  const { clock, queue, fit, pop } = setUp();
  queue.set(pod("a"), { changed: false });
  pop();
  queue.failed(pod("a"), fit);
  clock.advance(299_999);
  assert.equal(pop(), undefined);
  clock.advance(1);
  assert.equal(pop(), "a");
});

test("an updated pod is retried, and a removed pod never returns", () => {
  const { clock, queue, fit, pop } = setUp();
  queue.set(pod("a"), { changed: false });
  pop();
  queue.failed(pod("a"), fit);
  clock.advance(1_000);
  queue.set(pod("a", 9), { changed: true });
  assert.equal(pop(), "a");
  queue.remove(pod("a"));
  queue.failed(pod("a"), fit);
  queue.onClusterEvent("pod-removed");
  clock.advance(600_000);
  assert.deepEqual(
    [pop(), queue.sizes()],
    [undefined, { active: 0, backoff: 0, unschedulable: 0 }],
  );
});

/** Returns a queue in which these pods are unschedulable, and may skip their backoff. */
function withUnschedulable(...pods: Pod[]) {
  const s = setUp();
  for (const p of pods) {
    s.queue.set(p, { changed: false });
    s.pop();
    s.queue.failed(p, s.fit);
    s.queue.allowEarly(p);
  }
  return s;
}

test("requeued pods skip their backoff when no other pod is ready", () => {
  const { queue, pop } = withUnschedulable(pod("a", 1), pod("b", 5));
  assert.equal(pop(), undefined, "nothing has changed yet");
  queue.onClusterEvent("pod-removed");
  assert.equal(queue.nextWakeMs(), 0);
  queue.set(pod("new"), { changed: false });
  assert.deepEqual([pop(), pop(), pop(), pop()], ["new", "b", "a", undefined]);
});

test("after a pod has skipped its backoff and failed again, the next one waits briefly", () => {
  const { clock, queue, fit, pop } = withUnschedulable(pod("a"), pod("b"));
  queue.onClusterEvent("pod-removed");
  assert.equal(pop(), "a");
  queue.failed(pod("a"), fit);
  assert.deepEqual([pop(), queue.nextWakeMs()], [undefined, 100]);
  clock.advance(100);
  assert.equal(pop(), "b");
});

test("a pod never skips the backoff after an error", () => {
  const { clock, queue, pop } = withUnschedulable(pod("a"));
  queue.onClusterEvent("pod-removed");
  assert.equal(pop(), "a");
  queue.retry(pod("a"));
  queue.allowEarly(pod("a"));
  queue.onClusterEvent("pod-removed");
  clock.advance(500);
  assert.deepEqual([pop(), queue.nextWakeMs()], [undefined, 1_500]);
});

test("a pod that was updated during its attempt is retried without an event", () => {
  const { clock, queue, fit, pop } = setUp();
  queue.set(pod("a"), { changed: false });
  pop();
  queue.set(pod("a"), { changed: true });
  queue.failed(pod("a"), fit);
  clock.advance(2_000);
  assert.equal(pop(), "a");
  queue.failed(pod("a"), fit);
  clock.advance(20_000);
  assert.equal(pop(), undefined, "the change only counts once");
});
