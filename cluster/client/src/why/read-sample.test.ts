import assert from "node:assert/strict";
import { test } from "node:test";
import { Events, type KubeObject, Nodes, type Pod, Pods, Services } from "@flotilla/api";
import { HOLLOW_LABEL } from "@flotilla/api/hollow.ts";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { readSample } from "./read-sample.ts";

const pod = (name: string, nodeName: string, ready = "True"): Pod => ({
  metadata: { namespace: "default", name, labels: { app: name.split("-")[0]! } },
  spec: { nodeName, containers: [{ name: "c", image: "i" }] },
  status: { conditions: [{ type: "Ready", status: ready }] },
});

async function namesRead(subject?: KubeObject) {
  const api = new FakeApiClient(new FakeClock());
  api.seed(Nodes, { metadata: { name: "worker1" } });
  for (const n of [1, 2, 3]) {
    api.seed(Nodes, { metadata: { name: `hollow-${n}`, labels: { [HOLLOW_LABEL]: "true" } } });
  }
  api.seed(
    Pods,
    pod("dns-1", "worker1"),
    pod("web-1", "hollow-1"),
    pod("web-2", "hollow-2", "False"),
    pod("db-1", "hollow-1"),
  );
  for (const app of ["dns", "web", "typo"]) {
    api.seed(Services, {
      metadata: { namespace: "default", name: app },
      spec: { selector: { app } },
    });
  }

  const examples = {
    unhealthyNodes: ["hollow-3"],
    unreadyPods: ["default/web-2"],
    servicesWithoutEndpoints: ["default/typo"],
  };
  const kinds = await readSample(
    api,
    { groups: [], unreadyPodCount: 1, ...examples },
    subject,
    new AbortController().signal,
  );

  return [Nodes, Pods, Services].map(({ kind }) =>
    (kinds.get(kind) ?? []).map(({ metadata }) => metadata.name).sort(),
  );
}

test("a sample has the real nodes with their pods and the examples, and no Service whose ready pods it lacks", async () => {
  assert.deepEqual(await namesRead(), [
    ["hollow-2", "hollow-3", "worker1"],
    ["dns-1", "web-2"],
    ["dns", "typo"],
  ]);
});

test("a sample has the pods of the object that is explained", async () => {
  const service = {
    kind: "Service",
    metadata: { namespace: "default", name: "web" },
    spec: { selector: { app: "web" } },
  };
  assert.deepEqual((await namesRead(service))[1], ["dns-1", "web-1", "web-2"]);
});

test("a sample has the normal events of workloads only if one of them has failed to create a pod", async () => {
  const api = new FakeApiClient(new FakeClock());
  const involvedObject = { kind: "ReplicaSet", namespace: "default", name: "web" };
  const record = (type: string, reason: string) =>
    api.seed(Events, {
      metadata: { namespace: "default", name: reason },
      type,
      reason,
      involvedObject,
    });

  const census = {
    groups: [],
    unreadyPodCount: 0,
    unhealthyNodes: [],
    unreadyPods: [],
    servicesWithoutEndpoints: [],
  };
  const eventsRead = async () =>
    (await readSample(api, census, undefined, new AbortController().signal))
      .get(Events.kind)
      ?.map(({ metadata }) => metadata.name);

  record("Normal", "SuccessfulCreate");
  assert.deepEqual(await eventsRead(), []);

  record("Warning", "FailedCreate");
  assert.deepEqual(await eventsRead(), ["FailedCreate", "SuccessfulCreate"]);
});
