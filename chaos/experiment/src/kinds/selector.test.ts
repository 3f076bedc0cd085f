import assert from "node:assert/strict";
import { test } from "node:test";
import type { Node, Pod, Stored } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { asStored } from "@flotilla/client/fake/index.ts";
import { choose, type PodSelector, selectPods } from "./selector.ts";

const pod = (
  name: string,
  namespace: string,
  node: string,
  labels = {},
  phase = "Running",
): Stored<Pod> =>
  asStored({
    metadata: { name, namespace, labels },
    spec: { nodeName: node, containers: [] },
    status: { phase },
  } as unknown as Pod);
const pods = [
  pod("web-1", "default", "worker1", { app: "web" }),
  pod("web-2", "default", "worker2", { app: "web" }, "Pending"),
  pod("db-1", "data", "worker2", { app: "db" }),
];
const nodes = [
  { metadata: { name: "worker2", labels: { disk: "ssd" } } },
] as unknown as Stored<Node>[];

const CASES: [string, PodSelector, string[]][] = [
  ["an empty selector finds the pods of the own namespace", {}, ["web-1", "web-2"]],
  ["namespaces", { namespaces: ["data"] }, ["db-1"]],
  ["labels", { namespaces: ["default", "data"], labelSelectors: { app: "db" } }, ["db-1"]],
  [
    "expressions",
    { expressionSelectors: [{ key: "app", operator: "NotIn", values: ["web"] }] },
    [],
  ],
  ["fields", { fieldSelectors: { "metadata.name": "web-2" } }, ["web-2"]],
  [
    "nodes by name or label",
    { nodes: ["worker1"], nodeSelectors: { disk: "ssd" } },
    ["web-1", "web-2"],
  ],
  ["phases", { podPhaseSelectors: ["Running"] }, ["web-1"]],
  ["phases that are excluded", { podPhaseSelectors: ["!Running"] }, ["web-2"]],
  [
    "names, which override the other fields",
    { pods: { data: ["db-1", "gone"] }, labelSelectors: { app: "web" } },
    ["db-1"],
  ],
];

for (const [what, selector, names] of CASES) {
  test(`pods are selected by ${what}`, () => {
    assert.deepEqual(
      selectPods(pods, nodes, selector, "default").map(({ metadata }) => metadata.name),
      names,
    );
  });
}

test("the mode determines how many targets are chosen, and the seed which", () => {
  const found = ["a", "b", "c", "d", "e"];
  const count = (mode: Parameters<typeof choose>[1]["mode"], value?: string) =>
    choose(found, { mode, value }, seededRandom(1)).length;
  assert.deepEqual(
    [
      count("one"),
      count("all"),
      count("fixed", "2"),
      count("fixed", "9"),
      count("fixed-percent", "50"),
    ],
    [1, 5, 2, 5, 3],
  );
  assert.deepEqual(
    choose(found, { mode: "fixed", value: "3" }, seededRandom(7)),
    choose(found, { mode: "fixed", value: "3" }, seededRandom(7)),
  );
  assert.equal(new Set(choose(found, { mode: "all" }, seededRandom(2))).size, 5);
});
