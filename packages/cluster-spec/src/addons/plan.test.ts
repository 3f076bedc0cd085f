import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { planAddon } from "./plan.ts";

const daemonSet = (args: string[], more: object = {}): KubeObject =>
  ({
    kind: "DaemonSet",
    metadata: { name: "p" },
    spec: { template: { containers: [{ name: "p", args }] }, ...more },
  }) as never;

/** As the API returns it: with defaults and fields written by others. */
const served = (args: string[], more: object = {}): KubeObject =>
  ({
    kind: "DaemonSet",
    metadata: { name: "p", uid: "1", labels: { mine: "yes" } },
    spec: {
      revisionHistoryLimit: 10,
      template: { containers: [{ name: "p", args, terminationMessagePath: "/x" }] },
      ...more,
    },
  }) as never;

const ours = daemonSet(["a"], { replicas: 2 });
const CASES: [string, KubeObject | undefined, KubeObject | undefined, KubeObject, unknown][] = [
  ["new", undefined, undefined, ours, { kind: "create" }],
  ["the same", ours, served(["a"], { replicas: 2 }), ours, { kind: "leave" }],
  [
    "modified by a user, but not by us",
    ours,
    served(["b"], { replicas: 5 }),
    ours,
    { kind: "leave" },
  ],
  ["deleted by a user", ours, undefined, ours, { kind: "user-modified", how: "deleted" }],
  [
    "changed by us alone",
    ours,
    served(["a"], { replicas: 5 }),
    daemonSet(["b"], { replicas: 2 }),
    { kind: "patch", body: { spec: { template: { containers: [{ name: "p", args: ["b"] }] } } } },
  ],
  [
    "changed by both",
    ours,
    served(["mine"], { replicas: 2 }),
    daemonSet(["b"], { replicas: 2 }),
    { kind: "user-modified", how: "changed" },
  ],
  [
    "a removed field",
    ours,
    served(["a"], { replicas: 2 }),
    daemonSet(["a"]),
    { kind: "patch", body: { spec: { replicas: null } } },
  ],
  ["present but not in the record", undefined, served(["b"]), ours, { kind: "patch", body: ours }],
];
for (const [what, last, live, desired, plan] of CASES) {
  test(`an addon that is ${what}`, () => assert.deepEqual(planAddon(last, live, desired), plan));
}
