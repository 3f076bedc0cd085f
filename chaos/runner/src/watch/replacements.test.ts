import assert from "node:assert/strict";
import { test } from "node:test";
import type { EndpointSlice, Pod, Stored } from "@flotilla/api";
import { NOTHING_HIT } from "@flotilla/chaos-experiment";
import { asStored } from "@flotilla/client/fake/index.ts";
import { Replacements } from "./replacements.ts";

const pod = (uid: string, node: string, { ready = true, kind = "ReplicaSet" } = {}): Stored<Pod> =>
  asStored({
    metadata: {
      uid,
      name: uid,
      ownerReferences: [{ kind, name: "web", uid: `owner-${kind}`, controller: true }],
    },
    spec: { nodeName: node, containers: [] },
    status: { conditions: [{ type: "Ready", status: ready ? "True" : "False" }] },
  } as unknown as Pod);

test("deleted pods are replaced when as many others are ready", () => {
  const replacements = new Replacements();
  const a = pod("a", "worker1");
  const b = pod("b", "worker2");
  replacements.expect([a, b], { ...NOTHING_HIT, pods: ["a"] });
  assert.equal(replacements.areReady([a, b]), false);
  assert.equal(replacements.areReady([b, pod("c", "worker1", { ready: false })]), false);
  assert.equal(replacements.areReady([b, pod("c", "worker1")]), true);
});

test("the pods that aren't ready are named, with the reason", () => {
  const replacements = new Replacements();
  const lost = pod("a", "worker1");
  replacements.expect([lost], { ...NOTHING_HIT, pods: ["a"] });
  const starting = pod("c", "worker2", { ready: false });
  starting.status!.containerStatuses = [
    { state: { waiting: { reason: "ImagePullBackOff" } } },
  ] as never;
  assert.deepEqual(replacements.missing([lost, starting]), ["c (ImagePullBackOff on worker2)"]);
  assert.deepEqual(replacements.missing([lost]), ["ReplicaSet web has not created a replacement"]);
  assert.deepEqual(replacements.missing([pod("c", "worker2")]), []);
});

test("pods on a failed node count again once it recovers", () => {
  const replacements = new Replacements();
  const pods = [pod("a", "worker1"), pod("b", "worker2")];
  replacements.expect(pods, { ...NOTHING_HIT, nodes: ["worker1"] });
  assert.equal(replacements.areReady(pods), false);
  replacements.nodesRecovered(["worker1"]);
  assert.equal(replacements.areReady(pods), true);
});

test("DaemonSet pods are not expected to be replaced", () => {
  const replacements = new Replacements();
  replacements.expect([pod("a", "worker1", { kind: "DaemonSet" })], {
    ...NOTHING_HIT,
    nodes: ["worker1"],
  });
  assert.equal(replacements.any, false);
});

test("endpoints are up to date when no lost pod is ready in them", () => {
  const replacements = new Replacements();
  const pods = [pod("a", "worker1"), pod("b", "worker2")];
  const slice = (...endpoints: [uid: string, ready: boolean][]) =>
    [
      {
        endpoints: endpoints.map(([uid, ready]) => ({ targetRef: { uid }, conditions: { ready } })),
      },
    ] as unknown as EndpointSlice[];
  replacements.expect(pods, { ...NOTHING_HIT, nodes: ["worker1"] });
  assert.equal(replacements.areUnlisted(slice(["a", true], ["b", true]), pods), false);
  assert.equal(replacements.areUnlisted(slice(["a", false], ["b", true]), pods), true);
  assert.equal(replacements.areUnlisted(slice(["b", true]), pods), true);
});
