import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod, PodSpec } from "@flotilla/api";
import {
  interPodAffinity,
  NodeInfo,
  podAmounts,
  podTopologySpread,
  Snapshot,
} from "@flotilla/api/scheduling/index.ts";
import type { Cycle, Listers } from "../plugin.ts";
import { imageLocality } from "./image-locality.ts";
import { balancedAllocation, nodeResourcesFit } from "./node-resources.ts";
import { createScorer, LEAST_ALLOCATED } from "./resource-scores.ts";

const podWith = (requests: Record<string, string>, spec: Partial<PodSpec> = {}): Pod => ({
  metadata: { namespace: "default", name: "p", labels: { app: "a" } },
  spec: { containers: [{ name: "c", image: "i", resources: { requests } }], ...spec },
});

function nodeWith(pod?: Pod): NodeInfo {
  const images = [{ names: ["model:latest"], sizeBytes: 1000 * 2 ** 20 }];
  const node = new NodeInfo({
    metadata: { name: "w1", labels: { zone: "a" } },
    status: { allocatable: { cpu: "4", memory: "4Gi" }, images },
  });
  if (pod) node.add(pod);
  return node;
}

const createCycle = (pod: Pod, node: NodeInfo): Cycle => ({
  pod,
  amounts: podAmounts(pod),
  snapshot: Snapshot.of([node]),
  listers: {} as Listers,
});

test("the balance is scored by how much the pod improves it", () => {
  const score = (node: NodeInfo) =>
    balancedAllocation.begin(createCycle(podWith({ cpu: "1" }), node)).score!(node);
  assert.deepEqual([score(nodeWith()), score(nodeWith(podWith({ memory: "4Gi" })))], [68, 81]);
});

test("MostAllocated counts a node as full if the assumed requests exceed what it has", () => {
  const node = nodeWith(podWith({ cpu: "4", memory: "4Gi" }));
  assert.equal(
    createScorer(
      { ...LEAST_ALLOCATED, type: "MostAllocated" },
      createCycle(podWith({}), node),
    )(node),
    100,
  );
});

test("a shape leaves resources that score 0 out of the mean", () => {
  const node = nodeWith();
  const shape = [50, 100].map((utilization, index) => ({ utilization, score: 10 * index }));
  const cycle = createCycle(podWith({ cpu: "3", memory: "1Gi" }), node);
  assert.equal(
    createScorer(
      { ...LEAST_ALLOCATED, type: "RequestedToCapacityRatio", requestedToCapacityRatio: { shape } },
      cycle,
    )(node),
    50,
  );
});

test("an image counts for each container and each volume that uses it", () => {
  const node = nodeWith();
  const score = (spec: Partial<PodSpec>) =>
    imageLocality.begin(createCycle(podWith({}, spec), node)).score?.(node);
  assert.equal(score({ volumes: [{ name: "v", image: { reference: "model" } }] }), 100);
  assert.equal(score({ containers: ["a", "b"].map((name) => ({ name, image: "model" })) }), 100);
});

test("the preferences of running pods are only ignored for a pod that has none itself", () => {
  const podAffinityTerm = { topologyKey: "zone", labelSelector: { matchLabels: { app: "a" } } };
  const withAffinity = podWith(
    {},
    {
      affinity: {
        podAffinity: {
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 5, podAffinityTerm }],
        },
      },
    },
  );
  const node = nodeWith(withAffinity);
  const begin = interPodAffinity.settings!.apply({
    hardPodAffinityWeight: 1,
    ignorePreferredTermsOfExistingPods: true,
  });
  const score = (pod: Pod) => begin(createCycle(pod, node)).score?.(node);
  assert.deepEqual([score(podWith({})), score(withAffinity)], [undefined, 10]);
});

test("init containers without requests are scored with the assumed minimum, too", () => {
  const estimated = (more: object) =>
    podAmounts(
      podWith({ cpu: "10m" }, { initContainers: [{ name: "first", image: "i", ...more }] }),
    ).estimated.cpu;
  assert.deepEqual([estimated({}), estimated({ restartPolicy: "Always" })], [100, 110]);
});

test("only extended resources can be ignored", () => {
  const ignoredResources = ["cpu", "hugepages-2Mi", "example.com/toy"];
  const begin = nodeResourcesFit.settings!.apply({
    scoringStrategy: LEAST_ALLOCATED,
    ignoredResources,
  });
  const node = nodeWith();
  const cycle = createCycle(
    podWith({ cpu: "5", "hugepages-2Mi": "2Mi", "example.com/toy": "1" }),
    node,
  );
  const listers = { devices: { offered: (_: unknown) => new Map() } } as Listers;
  const { reasons } = begin({ ...cycle, listers }).filter!(node)!;
  assert.deepEqual(
    reasons.filter((reason) => reason.startsWith("Insufficient")),
    ["Insufficient cpu", "Insufficient hugepages-2Mi"],
  );
});

test("only domains in which the pod could run add to the weight of a topology constraint", () => {
  for (const topologyKey of ["zone", "kubernetes.io/hostname"]) {
    const nodes = Array.from(
      { length: 20 },
      (_, i) => new NodeInfo({ metadata: { name: `w${i}`, labels: { [topologyKey]: `d${i}` } } }),
    );
    nodes[0]!.add(podWith({}));
    const constraint = {
      maxSkew: 1,
      topologyKey,
      whenUnsatisfiable: "ScheduleAnyway",
      labelSelector: { matchLabels: { app: "a" } },
    };
    const instance = podTopologySpread.begin({
      ...createCycle(podWith({}, { topologySpreadConstraints: [constraint] }), nodes[0]!),
      snapshot: Snapshot.of(nodes),
    });
    const scoreAmong = (count: number) => {
      instance.beforeScores!(nodes.slice(0, count));
      return instance.score!(nodes[0]!);
    };
    assert.deepEqual([scoreAmong(2), scoreAmong(20)], [1, 3]);
  }
});
