import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigMaps, type KubeObject, type OwnerReference, type ResourceType } from "@flotilla/api";
import { affectedByChange, affectedByRemoval } from "./affected.ts";
import { DependencyGraph, FOREGROUND, type Item, ORPHAN } from "./graph.ts";
import { type OwnerState, planItem } from "./plan.ts";

const type = ConfigMaps as ResourceType<KubeObject>;
const refTo = (uid: string, blockOwnerDeletion = true): OwnerReference => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  name: uid,
  uid,
  blockOwnerDeletion,
});
const item = (uid: string, owners: string[] = [], finalizers?: string[]): Item => ({
  uid,
  type,
  name: uid,
  namespace: "a",
  owners: owners.map((owner) => refTo(owner)),
  deleting: finalizers !== undefined,
  finalizers: finalizers ?? [],
});

const child = item("child", ["owner"]);
const foreground = item("top", [], [FOREGROUND]);
const plans: [string, Item, OwnerState[], Item[], string[], object][] = [
  ["an object without owners stays", item("free"), [], [], [], { kind: "none" }],
  ["an object with an owner stays", child, ["solid"], [], [], { kind: "none" }],
  [
    "an object whose owner is gone is deleted",
    child,
    ["absent"],
    [],
    [],
    { kind: "delete", policy: "Background" },
  ],
  [
    "an object with one of two owners only loses the other",
    item("c", ["x", "y"]),
    ["solid", "absent"],
    [],
    [],
    { kind: "removeOwners", uids: ["y"] },
  ],
  [
    "a tree is deleted from below if its owner waits for it",
    child,
    ["waiting"],
    [item("leaf")],
    [],
    { kind: "delete", policy: "Foreground" },
  ],
  [
    "an object that is being deleted is left alone",
    item("c", ["x"], []),
    ["absent"],
    [],
    [],
    { kind: "none" },
  ],
  [
    "an owner releases its dependents",
    item("top", [], [ORPHAN]),
    [],
    [child],
    [],
    { kind: "orphanDependents", dependents: [child] },
  ],
  [
    "an owner without dependents has nothing to release",
    item("top", [], [ORPHAN]),
    [],
    [],
    [],
    { kind: "removeFinalizer", finalizer: ORPHAN },
  ],
  [
    "an owner waits for a dependent that blocks it",
    foreground,
    [],
    [item("c", ["top"])],
    [],
    { kind: "collect", dependents: [item("c", ["top"])] },
  ],
  [
    "an owner doesn't wait for other dependents",
    foreground,
    [],
    [child],
    [],
    { kind: "removeFinalizer", finalizer: FOREGROUND },
  ],
  [
    "a cycle is broken",
    foreground,
    [],
    [item("c", ["top"])],
    ["c"],
    { kind: "unblockOwners", uids: ["c"] },
  ],
];

for (const [name, object, states, dependents, circular, expected] of plans) {
  test(name, () => {
    const owners = states.map((state, at) => ({ ref: object.owners[at]!, state }));
    assert.deepEqual(planItem(object, owners, dependents, circular), expected);
  });
}

const changes: [string, Item[], Item, string][] = [
  ["an object with all its owners needs no check", [item("owner")], child, ""],
  ["an object is checked if its owner is unknown", [], child, "child"],
  [
    "an object is checked if its owner waits for it",
    [item("owner", [], [FOREGROUND])],
    child,
    "child",
  ],
  [
    "an owner that begins to wait is checked with its dependents",
    [child, item("owner")],
    item("owner", [], [FOREGROUND]),
    "owner child",
  ],
  [
    "an owner that waits already is checked alone",
    [child, item("owner", [], [FOREGROUND])],
    item("owner", [], [FOREGROUND]),
    "owner",
  ],
  [
    "an owner that releases its dependents is checked",
    [child, item("owner")],
    item("owner", [], [ORPHAN]),
    "owner",
  ],
  [
    "a waiting owner is checked when an object was released",
    [item("owner", [], [ORPHAN]), child],
    item("child"),
    "owner",
  ],
];

for (const [name, known, next, expected] of changes) {
  test(name, () => {
    const graph = new DependencyGraph();
    for (const one of known) graph.set(one);
    const old = graph.set(next);
    assert.equal(affectedByChange(graph, next, old).join(" "), expected);
  });
}

test("when an object is gone, its dependents and the owners that waited for it are checked", () => {
  const graph = new DependencyGraph();
  for (const one of [
    item("above", [], [FOREGROUND]),
    item("idle"),
    item("gone", ["above", "idle"]),
    item("below", ["gone"]),
  ]) {
    graph.set(one);
  }
  assert.deepEqual(affectedByRemoval(graph, "gone", graph.remove("gone")), ["below", "above"]);
});
