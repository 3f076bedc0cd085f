import assert from "node:assert/strict";
import { test } from "node:test";
import type { Deployment, ReplicaSet } from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import { DESIRED_REPLICAS, MAX_REPLICAS, REVISION } from "./annotations.ts";
import { describeWrite, planDeployment } from "./plan.ts";

const selector = { matchLabels: { app: "web" } };
const template = (image: string) => ({
  metadata: { labels: selector.matchLabels },
  spec: { containers: [{ name: "c", image }] },
});

const deployment = asStored({
  metadata: { name: "web", namespace: "default" },
  spec: {
    replicas: 5,
    selector,
    template: template("new"),
    strategy: { rollingUpdate: { maxSurge: 3, maxUnavailable: 2 } },
  },
} as Deployment);

function set(
  image: string,
  revision: number,
  replicas: number,
  availableReplicas: number,
): ReplicaSet {
  const annotations = {
    [REVISION]: String(revision),
    [DESIRED_REPLICAS]: "5",
    [MAX_REPLICAS]: "8",
  };
  const status = { replicas, availableReplicas };
  return asStored({
    metadata: { name: image, annotations },
    spec: { replicas, selector, template: template(image) },
    status,
  } as ReplicaSet);
}

const planEvents = (...sets: ReplicaSet[]) =>
  planDeployment({ deployment, sets, oldPodsRunning: () => true, nowMs: 0 }).writes.flatMap(
    (write) => describeWrite(write) ?? [],
  );

test("a rollout waits while a scaled-down replica set still counts its surplus pods", () => {
  assert.deepEqual(planEvents(set("old", 1, 5, 11), set("new", 2, 3, 0)), []);
  assert.deepEqual(planEvents(set("old", 1, 5, 5), set("new", 2, 3, 0)), [
    "Scaled down replica set old from 5 to 3",
  ]);
});

const planWithChanges = (changed: object, ...sets: ReplicaSet[]) =>
  planDeployment({
    deployment: { ...deployment, ...changed },
    sets,
    oldPodsRunning: () => false,
    nowMs: 0,
  });
const findProgressingCondition = ({ status }: ReturnType<typeof planWithChanges>) =>
  status.conditions?.find(({ type }) => type === "Progressing");

test("a template that has the label pod-template-hash itself finds its replica set", () => {
  const copied = {
    ...template("new"),
    metadata: { labels: { app: "web", "pod-template-hash": "copied" } },
  };
  const changed = { spec: { ...deployment.spec, template: copied } };
  assert.deepEqual(planWithChanges(changed, planWithChanges(changed).writes[0]!.set).writes, []);
});

test("a long name is truncated so that the name of the replica set is valid", () => {
  const { name } = planWithChanges({ metadata: { name: "a".repeat(253) } }).writes[0]!.set.metadata;
  assert.equal(name!.length, 253);
  assert.match(name!, /^a+-\w+$/);
});

test("the Progressing condition reports a replica set that was found, and is removed with the deadline", () => {
  const found = planWithChanges(
    { spec: { ...deployment.spec, progressDeadlineSeconds: 600 } },
    set("new", 1, 0, 0),
  );
  assert.equal(findProgressingCondition(found)?.message, 'Found new replica set "new"');
  const noDeadline = {
    spec: { ...deployment.spec, progressDeadlineSeconds: 2 ** 31 - 1 },
    status: found.status,
  };
  assert.equal(
    findProgressingCondition(planWithChanges(noDeadline, set("new", 1, 5, 0))),
    undefined,
  );
});

test("Recreate waits until the old replica set counts no pods", () => {
  const recreate = { spec: { ...deployment.spec, strategy: { type: "Recreate" } } };
  const old = set("old", 1, 0, 0);
  assert.deepEqual(planWithChanges(recreate, { ...old, status: { replicas: 1 } }).writes, []);
  assert.equal(planWithChanges(recreate, old).writes[0]?.kind, "create");
});

test("the history of a replica set's revisions loses its oldest ones beyond 2,000 characters", () => {
  const HISTORY = "deployment.kubernetes.io/revision-history";
  const after = (history: string) => {
    const again = set("new", 7, 0, 0);
    again.metadata.annotations![HISTORY] = history;
    return planWithChanges({}, again, set("old", 8, 5, 5)).writes[0]!.set.metadata.annotations![
      HISTORY
    ];
  };
  const fits = `10${",1".repeat(998)}`;
  assert.equal(after(fits), `${fits},7`);
  assert.equal(after(`5,${fits}`), `${fits},7`);
  assert.equal(after(`1${fits}`), `${fits.slice(3)},7`);
});
