import assert from "node:assert/strict";
import { test } from "node:test";
import { admit } from "../testing/fixture.ts";
import { taintNodesByCondition } from "./taint-nodes-by-condition.ts";

test("a new node is tainted as not ready, but only once", async () => {
  const node = { metadata: { name: "x" }, spec: { taints: [{ key: "a", effect: "NoSchedule" }] } };
  const plugin = taintNodesByCondition();
  for (let i = 0; i < 2; i++) assert.equal(await admit(plugin, { resource: "nodes" }, node), "");
  assert.deepEqual(node.spec.taints, [
    { key: "a", effect: "NoSchedule" },
    { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" },
  ]);
});
