import assert from "node:assert/strict";
import { test } from "node:test";
import { parseClusterFile } from "./cluster-file.ts";
import { planPools } from "./hollow-pools.ts";

const parse = (pools: string) =>
  parseClusterFile(
    `kind: Cluster\napiVersion: flotilla.dev/v1alpha1\nhollowNodePools: ${pools}`,
    "/",
  ).document.hollowNodePools;

test("pools keep their subnets, and only their counts can change", () => {
  const first = planPools(
    [],
    parse("[{name: gpu, count: 2, resources: {cpu: 8, gpus: 4}, taints: [], startLatency: 2s}]"),
    5,
  ).pools;
  assert.deepEqual(first[0]?.capacity, {
    cpu: "8",
    memory: "256Gi",
    pods: "110",
    "nvidia.com/gpu": "4",
  });
  assert.deepEqual([first[0]?.taints, first[0]?.startLatencyMs], [[], 2000]);

  assert.deepEqual(planPools(first, undefined, 7), {
    pools: [first[0], { ...first[1], count: 7 }],
    refused: [],
  });

  const replaced = planPools(
    first,
    parse("[{name: big, count: 1}, {name: hollow, count: 1}]"),
    undefined,
  ).pools;
  assert.deepEqual(
    replaced.map(({ podSubnet }) => podSubnet),
    ["240.64.0.0/11", "240.32.0.0/11"],
  );
  assert.match(
    planPools(first, parse("[{name: gpu, count: 2}]"), undefined).refused.join(),
    /only the count of the pool "gpu"/,
  );
});

test("a pool whose nodes could not register is rejected", () => {
  for (const [fields, message] of [
    ["resources: {memory: much}", /\[0\]\.resources\.memory/],
    ["resources: {pods: 300}", /at most 250/],
    ["labels: {kubernetes.io/role: x}", /a kubelet may not set it/],
    ["zones: [a b]", /\[0\]\.zones\[0\]/],
    [
      "taints: [{key: a, effect: NoSchedule}, {key: a, value: b, effect: NoSchedule}]",
      /taints\[1\].*must be unique/,
    ],
    ["startLatency: soon", /must be a duration/],
  ] as const) {
    assert.throws(() => parse(`[{name: a, count: 1, ${fields}}]`), message);
  }
  assert.throws(() => parse("[{name: a, count: 1}, {name: a, count: 1}]"), /Duplicate/);
});
