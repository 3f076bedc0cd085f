import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, buildPod, filledPod, MemoryStore, PODS } from "../testing/fixture.ts";
import { runtimeClass } from "./runtime-class.ts";

test("a pod that is admitted twice gets the tolerations of its runtime class once", async () => {
  const store = new MemoryStore();
  const toleration = { key: "k", operator: "Exists" };
  const overhead = { podFixed: { cpu: "1" } };
  store.seed("runtimeclasses", {
    metadata: { name: "r" },
    overhead,
    scheduling: { tolerations: [toleration] },
  });
  const plugin = runtimeClass({ store });

  const spec = await filledPod(plugin, { runtimeClassName: "r" });
  await admit(plugin, PODS, { metadata: { name: "x" }, spec });
  assert.deepEqual([spec["tolerations"], spec["overhead"]], [[toleration], { cpu: "1" }]);

  assert.match(
    await admit(plugin, PODS, buildPod({ overhead: { cpu: "1" } })),
    /Pod Overhead set without corresponding RuntimeClass/,
  );
  assert.match(
    await admit(plugin, PODS, buildPod({ runtimeClassName: "r", overhead: { cpu: "2" } })),
    /Pod's Overhead doesn't match/,
  );

  store.seed("runtimeclasses", { metadata: { name: "light" } });
  assert.match(
    await admit(plugin, PODS, buildPod({ runtimeClassName: "light", overhead: { cpu: "1" } })),
    /Pod Overhead set without/,
  );
  assert.match(
    await admit(plugin, PODS, buildPod({ overhead: {} })),
    /Pod Overhead set without/,
    "upstream refuses an empty one, too",
  );
});

test("overhead is compared by quantity, and redundant tolerations are dropped", async () => {
  const wide = { key: "a", operator: "Exists" };
  const own = {
    metadata: { name: "r" },
    overhead: { podFixed: { memory: "1Ki" } },
    scheduling: { tolerations: [wide] },
  };
  const plugin = runtimeClass({ store: new MemoryStore().seed("runtimeclasses", own) });
  const tolerations = [{ key: "a", operator: "Equal", value: "x" }, { key: "b" }, { key: "b" }];
  const spec = await filledPod(plugin, {
    runtimeClassName: "r",
    overhead: { memory: "1024" },
    tolerations,
  });
  assert.deepEqual(spec["tolerations"], [{ key: "b" }, wide]);
});
