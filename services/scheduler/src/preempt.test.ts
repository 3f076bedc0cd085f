import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, PodDisruptionBudgets, Pods } from "@flotilla/api";
import { requesting, setUp } from "./testing/harness.ts";

const terminating = ({ api }: ReturnType<typeof setUp>) =>
  api.all(Pods).flatMap(({ metadata }) => (metadata.deletionTimestamp ? [metadata.name] : []));

test("if a victim can't be deleted, the others are spared and the preemption is retried", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "2" });
  await s.pod("first", { nodeName: "w1", priority: 1, ...requesting("1") });
  await s.pod("second", { nodeName: "w1", ...requesting("1") });
  let isBroken = true;
  s.api.react("delete", "pods", ({ name }) => {
    if (isBroken && name === "first") throw apiError("InternalError", "not now");
    return undefined;
  });
  await s.pod("boss", { priority: 9, ...requesting("2") });
  await s.start();
  assert.deepEqual(terminating(s), []);
  isBroken = false;
  await s.pass(2_000);
  assert.deepEqual(terminating(s), ["first", "second"]);
});

test("in a large cluster the search continues until it finds victims that no budget protects", async (t) => {
  const s = setUp(t);
  const spec = { selector: { matchLabels: { app: "guarded" } } };
  s.api.seed(PodDisruptionBudgets, { metadata: { namespace: "default", name: "b" }, spec });
  for (let i = 100; i <= 205; i++) {
    s.node(`w${i}`, { cpu: "1" });
    await s.pod(
      `on-w${i}`,
      { nodeName: `w${i}`, ...requesting("1") },
      { app: i === 205 ? "free" : "guarded" },
    );
  }
  await s.pod("boss", { priority: 9, ...requesting("1") });
  await s.start();
  assert.deepEqual(terminating(s), ["on-w205"]);
});
