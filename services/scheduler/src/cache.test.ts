import assert from "node:assert/strict";
import { test } from "node:test";
import { labelSelectorMatcher, type Node, type Pod, type Stored } from "@flotilla/api";
import type { NodeInfo, Snapshot } from "@flotilla/api/scheduling/index.ts";
import { randomInt, seededRandom } from "@flotilla/base";
import { Cache } from "./cache.ts";

const listPods = (node: NodeInfo): Pod[] => [...node.pods.values()].map(({ pod }) => pod);
const counted = (nodes: readonly NodeInfo[], matches: (pod: Pod) => boolean) =>
  nodes.map((node) => listPods(node).filter(matches).length);

/** Compares what the snapshot reads from its index with a visit to each node. */
function checkIndex(snapshot: Snapshot): void {
  const { nodes } = snapshot;
  const inFirstNamespace = ({ metadata }: Pod) =>
    metadata.namespace === "ns-0" && !metadata.deletionTimestamp;

  for (const selector of [
    { matchLabels: { app: "app-0" } },
    { matchExpressions: [{ key: "app", operator: "NotIn", values: ["app-0"] }] },
  ]) {
    const matcher = labelSelectorMatcher(selector);
    const counts = snapshot.countPods(matcher, inFirstNamespace);
    assert.ok([...counts.keys()].every((node) => nodes.includes(node)));
    const expected = counted(
      nodes,
      (pod) => matcher.matches(pod.metadata.labels) && inFirstNamespace(pod),
    );
    assert.deepEqual(
      nodes.map((node) => counts.get(node) ?? 0),
      expected,
    );
  }

  const classes = snapshot.podsWithAffinity();
  const withAffinity = nodes.map((node) =>
    classes.reduce((sum, { counts }) => sum + (counts.get(node) ?? 0), 0),
  );
  assert.deepEqual(
    withAffinity,
    counted(nodes, ({ spec }) => spec.affinity !== undefined),
  );

  assert.equal(
    snapshot.nodesWithImage("image-0"),
    nodes.filter(({ images }) => images.has("image-0")).length,
  );
}

test("the index of a snapshot agrees with its nodes after any changes, also if some nodes are replaced", () => {
  const random = seededRandom(1);
  const pick = (prefix: string, count: number) => `${prefix}-${randomInt(random, count)}`;
  const sometimes = () => random.next() < 0.3;

  const anyNode = () =>
    ({
      metadata: { name: pick("node", 5) },
      status: { images: [{ names: [pick("image", 2)] }] },
    }) as Stored<Node>;
  const anyPod = (): Pod => ({
    metadata: {
      uid: pick("pod", 30),
      namespace: pick("ns", 2),
      labels: { app: pick("app", 3) },
      ...(sometimes() && { deletionTimestamp: "now" }),
    },
    spec: {
      containers: [],
      nodeName: pick("node", 5),
      ...(sometimes() && { affinity: { podAntiAffinity: {} } }),
    },
  });

  const cache = new Cache();
  const changes = [
    () => cache.setNode(anyNode()),
    () => sometimes() && cache.removeNode(pick("node", 5)),
    () => cache.setPod(anyPod()),
    () => cache.assume(anyPod(), pick("node", 5)),
    () => cache.forget(anyPod()),
    () => cache.removePod(anyPod()),
  ];

  for (let step = 0; step < 500; step++) {
    changes[randomInt(random, changes.length)]!();
    let snapshot = cache.snapshot();
    checkIndex(snapshot);
    // Preemption replaces nodes of a snapshot in which nominations have replaced some already.
    for (let depth = 0; depth < 2; depth++) {
      const copies = snapshot.nodes
        .filter(sometimes)
        .map((node) => [node, node.without([...node.pods.keys()].filter(sometimes))] as const);
      for (const [, copy] of copies) copy.add(anyPod());
      snapshot = snapshot.replace(new Map(copies));
      checkIndex(snapshot);
    }
  }
});
