import assert from "node:assert/strict";
import { test } from "node:test";
import { Events, Pods } from "@flotilla/api";
import { requesting, setUp } from "./testing/harness.ts";

test("events have the scheduler's action, and that of a victim names the preemptor", async (t) => {
  const s = setUp(t);
  s.node("w1");
  await s.start();
  await s.pod("low", requesting("4"));
  await s.pass();
  await s.pod("high", { priority: 9, ...requesting("4") });
  await s.pass();
  // As its kubelet would.
  await s.api.delete(Pods, "low", { namespace: "default", gracePeriodSeconds: 0 });
  await s.pass(2_000);
  const reported = s.api
    .all(Events)
    .map(({ involvedObject, action, related }) => [involvedObject.name, action, related?.name]);
  assert.deepEqual(reported.sort(), [
    ["high", "Binding", undefined],
    ["high", "Scheduling", undefined],
    ["low", "Binding", undefined],
    ["low", "Preempting", "high"],
  ]);
});
