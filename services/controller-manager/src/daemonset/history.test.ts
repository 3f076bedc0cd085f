import assert from "node:assert/strict";
import { test } from "node:test";
import type { ControllerRevision, DaemonSet, Pod, Stored } from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import { planHistory } from "./history.ts";
import { computeHash, HASH_LABEL } from "./template.ts";

const set = (image: string, revisionHistoryLimit = 10): Stored<DaemonSet> => {
  const template = {
    metadata: { labels: { app: "d" } },
    spec: { containers: [{ name: "c", image }] },
  };
  return asStored({
    metadata: { name: "d", namespace: "ns", uid: "u" },
    spec: { revisionHistoryLimit, selector: { matchLabels: { app: "d" } }, template },
  } as DaemonSet);
};
const past = (image: string, revision: number) =>
  asStored<ControllerRevision>({ ...planHistory(set(image), [], []).create!, revision });
const pod = (image: string): Pod => ({
  metadata: { name: image, labels: { [HASH_LABEL]: computeHash(set(image)) } },
  spec: { containers: [] },
});

test("a new template creates a revision, and one that is used again becomes the newest", () => {
  const first = planHistory(set("a"), [], []).create!;
  assert.deepEqual(
    [first.revision, first.metadata.name, (first.data as any).spec.template.$patch],
    [1, `d-${computeHash(set("a"))}`, "replace"],
  );
  assert.deepEqual(planHistory(set("a"), [past("a", 1)], []), {
    hash: computeHash(set("a")),
    delete: [],
  });
  assert.equal(planHistory(set("b"), [past("a", 1)], []).create!.revision, 2);
  const back = planHistory(set("a"), [past("a", 1), past("b", 2)], []);
  assert.deepEqual([back.create, back.update!.revision], [undefined, 3]);
});

test("old revisions beyond the limit are deleted, except those that a pod still uses", () => {
  const revisions = [past("a", 1), past("b", 2), past("c", 3), past("d", 4)];
  const names = (pods: Pod[]) =>
    planHistory(set("d", 1), revisions, pods).delete.map((r) => r.revision);
  assert.deepEqual(names([]), [1, 2]);
  assert.deepEqual(names([pod("a")]), [2, 3]);
});
