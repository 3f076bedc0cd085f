/**
 * Tests which changes increment a pod's metadata.generation, and that observedGeneration survives
 * older clients (KEP-5067).
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { beforeUpdate } from "../../../lifecycle.ts";
import { context, getDefinition, make, update } from "../../testing/causes.ts";

const limits = (cpu: string) => ({ requests: { cpu }, limits: { cpu, memory: "64Mi" } });
const pod = { spec: { containers: [{ name: "c", image: "i:1", resources: limits("1") }] } };
const extra = {
  name: "debug",
  image: "i",
  terminationMessagePolicy: "File",
  imagePullPolicy: "Always",
};

const CHANGES: [
  what: string,
  generation: number,
  change: (pod: any) => void,
  subresource?: string,
][] = [
  ["nothing", 1, () => undefined],
  ["a label", 1, (p) => (p.metadata.labels = { a: "b" })],
  ["the generation by the client", 1, (p) => (p.metadata.generation = 7)],
  ["an image", 2, (p) => (p.spec.containers[0].image = "i:2")],
  ["a toleration", 2, (p) => (p.spec.tolerations = [{ key: "k", operator: "Exists" }])],
  [
    "an ephemeral container",
    2,
    (p) => (p.spec.ephemeralContainers = [extra]),
    "ephemeralcontainers",
  ],
  ["a resize", 2, (p) => (p.spec.containers[0].resources = limits("2")), "resize"],
  ["the status", 1, (p) => (p.status.phase = "Running"), "status"],
];
for (const [what, generation, change, subresource] of CHANGES) {
  test(`a pod has generation ${generation} after a change of ${what}`, () => {
    const { object, causes } = update("Pod", pod, change, subresource);
    assert.deepEqual([object.metadata.generation, causes], [generation, []]);
  });
}

test("a status without observed generations keeps the known ones", () => {
  const scheduled = { type: "PodScheduled", status: "False", reason: "Unschedulable" };
  const old: any = make("Pod", {
    ...pod,
    status: { conditions: [{ ...scheduled, observedGeneration: 1 }] },
  });
  const object: any = make("Pod", {
    ...pod,
    status: { conditions: [scheduled, { type: "Mine", status: "True" }] },
  });
  beforeUpdate(getDefinition("Pod"), "status", object, old, context);
  assert.deepEqual(
    object.status.conditions.map((condition: any) => condition.observedGeneration),
    [1, undefined],
  );
});
