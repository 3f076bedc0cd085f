import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, MemoryStore } from "../testing/fixture.ts";
import { podTopologyLabels } from "./pod-topology-labels.ts";

const ZONE = "topology.kubernetes.io/zone";

test("a pod gets the zone of its node, through its binding or when it is created with a nodeName", async () => {
  const store = new MemoryStore().seed("nodes", {
    metadata: { name: "n1", labels: { [ZONE]: "a", other: "x" } },
  });
  const binding = { metadata: { name: "p" }, target: { kind: "Node", name: "n1" } };
  const created = { metadata: { labels: { [ZONE]: "wrong", app: "x" } }, spec: { nodeName: "n1" } };
  await admit(podTopologyLabels({ store }), { resource: "pods", subresource: "binding" }, binding);
  await admit(podTopologyLabels({ store }), { resource: "pods" }, created);
  assert.deepEqual(
    [(binding.metadata as { labels?: object }).labels, created.metadata.labels],
    [{ [ZONE]: "a" }, { [ZONE]: "a", app: "x" }],
  );
});
