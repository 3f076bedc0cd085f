import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, buildPod, filledPod, MemoryStore, PODS } from "../testing/fixture.ts";
import { priority } from "./priority.ts";

test("priority: a class must exist, even if it is called `constructor`; the lowest default class counts; pods can't deviate from it", async () => {
  const store = new MemoryStore();
  const plugin = priority({ store });
  assert.match(
    await admit(plugin, PODS, buildPod({ priorityClassName: "constructor" })),
    /no PriorityClass with name constructor was found/,
  );

  const createClass = (name: string, value: number, more: object = {}) => ({
    metadata: { name },
    value,
    ...more,
  });
  store.seed(
    "priorityclasses",
    createClass("high", 9, { globalDefault: true }),
    createClass("low", 3, { globalDefault: true, preemptionPolicy: "Never" }),
  );
  const { priorityClassName, priority: value, preemptionPolicy } = await filledPod(plugin, {});
  assert.deepEqual([priorityClassName, value, preemptionPolicy], ["low", 3, "Never"]);
  assert.match(
    await admit(plugin, PODS, buildPod({ preemptionPolicy: "PreemptLowerPriority" })),
    /computed Never from the given PriorityClass name/,
  );

  const CLASSES = { resource: "priorityclasses", group: "scheduling.k8s.io" };
  assert.match(
    await admit(plugin, CLASSES, createClass("third", 1, { globalDefault: true })),
    /is already marked as default/,
  );
  assert.equal(await admit(plugin, CLASSES, createClass("third", 1)), "");

  const deletion = { ...CLASSES, operation: "DELETE" as const, name: "system-node-critical" };
  assert.match(
    await admit(plugin, deletion),
    /this is a system priority class and cannot be deleted/,
  );
});
