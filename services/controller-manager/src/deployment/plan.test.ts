import assert from "node:assert/strict";
import { test } from "node:test";
import type { Deployment, ReplicaSet } from "@flotilla/api";
import { DESIRED_REPLICAS, MAX_REPLICAS, REVISION } from "./annotations.ts";
import { eventOf, planDeployment } from "./plan.ts";

const selector = { matchLabels: { app: "web" } };
const template = (image: string) => ({ metadata: { labels: selector.matchLabels }, spec: { containers: [{ name: "c", image }] } });

const deployment = {
  metadata: { name: "web", namespace: "default" },
  spec: { replicas: 5, selector, template: template("new"), strategy: { rollingUpdate: { maxSurge: 3, maxUnavailable: 2 } } },
} as Deployment;

function set(image: string, revision: number, replicas: number, availableReplicas: number): ReplicaSet {
  const annotations = { [REVISION]: String(revision), [DESIRED_REPLICAS]: "5", [MAX_REPLICAS]: "8" };
  const status = { replicas, availableReplicas };
  return { metadata: { name: image, annotations }, spec: { replicas, selector, template: template(image) }, status } as ReplicaSet;
}

const eventsOf = (...sets: ReplicaSet[]) =>
  planDeployment({ deployment, sets, oldPodsRunning: () => true, now_ms: 0 }).writes.flatMap((write) => eventOf(write) ?? []);

test("a rollout waits while an old replica set still counts pods that it has been told to remove", () => {
  assert.deepEqual(eventsOf(set("old", 1, 5, 11), set("new", 2, 3, 0)), []);
  assert.deepEqual(eventsOf(set("old", 1, 5, 5), set("new", 2, 3, 0)), ["Scaled down replica set old from 5 to 3"]);
});
