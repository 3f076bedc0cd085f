import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entry, Key } from "@flotilla/recording";
import { buildApps } from "./apps.ts";

const owner = "workload/a/Deployment/web";
const pod = { node: "worker1", status: "Running", ready: true, restarts: 0, createdAt: 1 };
const service = { type: "ClusterIP", address: "10.96.0.9" };

test("a rollout, a pod without a workload and a Service without pods are grouped, with each endpoint's traffic", () => {
  const apps = buildApps(
    new Map<Key, Entry>([
      [owner, { desired: 1, ready: 1, updated: 1 }],
      ["replicaset/a/web-1", { owner, revision: 1, desired: 0, ready: 0 }],
      ["replicaset/a/web-2", { owner, revision: 2, desired: 1, ready: 1 }],
      ["replicaset/a/web-3", { owner, revision: 3, desired: 1, ready: 0 }],
      [
        "pod/a/web-2-x",
        { ...pod, owner, replicaSet: "replicaset/a/web-2", addresses: ["10.244.0.2"] },
      ],
      ["pod/a/web-3-y", { ...pod, owner, replicaSet: "replicaset/a/web-3", ready: false }],
      ["pod/a/debug", pod],
      ["service/a/web", { ...service, endpoints: ["pod/a/web-2-x"], notReady: ["pod/a/web-3-y"] }],
      ["service/a/typo", { ...service, endpoints: [] }],
      ["service/default/kubernetes", { ...service, endpoints: [] }],
      ["connections/a/web", { perSecond: { "10.244.0.2": 4 } }],
    ]),
  );

  assert.deepEqual(
    apps.map(({ id, groups, services }) => [
      id,
      groups.map(({ replicaSet, pods }) => [
        replicaSet?.key,
        ...pods.map(({ key, endpoint, rate }) => `${key} ${endpoint} ${rate}`),
      ]),
      services.map(({ key, rate }) => `${key} ${rate}`),
    ]),
    [
      ["pod/a/debug", [[undefined, "pod/a/debug undefined 0"]], []],
      ["service/a/typo", [], ["service/a/typo 0"]],
      [
        owner,
        [
          ["replicaset/a/web-3", "pod/a/web-3-y not-ready 0"],
          ["replicaset/a/web-2", "pod/a/web-2-x ready 4"],
        ],
        ["service/a/web 4"],
      ],
    ],
  );
});
