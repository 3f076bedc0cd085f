import assert from "node:assert/strict";
import { test } from "node:test";
import { beforeCreate, beforeDelete } from "../../../lifecycle.ts";
import { context, getDefinition, make, type Tree, update } from "../../testing/causes.ts";

const template = {
  metadata: { labels: { a: "b" } },
  spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] },
};
const job = (spec: Tree) => ({ spec: { template, ...spec } });

test("some template fields are mutable, and only while the job is suspended and has no pods", () => {
  const changed = (spec: Tree, change: (container: any) => void) =>
    update("Job", job(spec), (each) => change(each.spec.template.spec.containers[0])).causes.map(
      (cause) => cause.split(":")[0],
    );
  const raiseRequests = (container: any) => void (container.resources = { requests: { cpu: "2" } });
  assert.deepEqual(changed({ suspend: true }, raiseRequests), []);
  assert.deepEqual(changed({}, raiseRequests), ["spec.template"]);
  assert.deepEqual(
    changed({ suspend: true }, (container) => void (container.image = "other")),
    ["spec.template.spec"],
  );
});

test("a job gets generated labels and a selector", () => {
  const created = make("Job", job({})) as any;
  beforeCreate(getDefinition("Job"), created, context);
  assert.deepEqual(created.spec.selector, {
    matchLabels: { "batch.kubernetes.io/controller-uid": "uid-1" },
  });
  assert.deepEqual(created.spec.template.metadata.labels, {
    a: "b",
    "job-name": "x",
    "controller-uid": "uid-1",
    "batch.kubernetes.io/job-name": "x",
    "batch.kubernetes.io/controller-uid": "uid-1",
  });
});

test("deleting a job without a propagation policy orphans its pods", () => {
  const finalizers = (options: object) => {
    const decision = beforeDelete(getDefinition("Job"), make("Job", job({})), options, context);
    return decision.action === "none" ? undefined : decision.object.metadata.finalizers;
  };
  assert.deepEqual(finalizers({}), ["orphan"]);
  assert.equal(finalizers({ propagationPolicy: "Background" }), undefined);
});
