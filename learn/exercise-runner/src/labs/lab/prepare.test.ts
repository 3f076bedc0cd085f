import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, Namespaces, Nodes, ServiceAccounts } from "@flotilla/api";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import type { FoundLab } from "./catalog.ts";
import type { LabEnvironment } from "./environment.ts";
import { createNamespace, setUpLab, waitForStaleTaints } from "./prepare.ts";

test("a lab doesn't delete a user's namespace of the same name", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  api.seed(Namespaces, { metadata: { name: "lab-components" } });
  api.react("deletecollection", "pods", () => assert.fail("the pods are deleted"));
  const labEnv = {
    api,
    deps: { clock },
    control: { status: async () => ({ nodes: [] }) },
    activeLab: () => undefined,
    withLock: (work: () => Promise<unknown>) => work(),
  } as unknown as LabEnvironment;
  const found = {
    lab: { name: "components", spec: { needs: { controlPlanes: 0, workers: 0 } } },
  } as FoundLab;
  await assert.rejects(
    setUpLab(labEnv, found, labEnv.archive, assert.fail),
    /the namespace lab-components was not created by a lab/,
  );
  assert.deepEqual(api.writes(), []);
});

test("a lab's namespace is created during an etcd election, also if a failed request was committed", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const stopFailing = api.react("create", "namespaces", () => {
    stopFailing();
    api.seed(Namespaces, { metadata: { name: "lab-components" } });
    api.seed(ServiceAccounts, { metadata: { name: "default", namespace: "lab-components" } });
    throw apiError(
      "InternalError",
      "etcdserver: request timed out, possibly due to previous leader failure",
    );
  });
  const labEnv = { api, deps: { clock } } as unknown as LabEnvironment;
  await Promise.all([createNamespace(labEnv, "lab-components"), clock.advanceAsync(1000)]);
  assert.equal(api.writes("namespaces").length, 2);
});

test("a lab waits for the taint of a node that is Ready again, but not for that of a lost one", async () => {
  const isWaiting = async (status: string) => {
    const clock = new FakeClock();
    const api = new FakeApiClient(clock);
    api.seed(Nodes, {
      metadata: { name: "worker1" },
      spec: { taints: [{ key: "node.kubernetes.io/unreachable", effect: "NoExecute" }] },
      status: { conditions: [{ type: "Ready", status }] },
    });
    let isDone = false;
    void waitForStaleTaints({ api, deps: { clock } } as unknown as LabEnvironment).then(() => {
      isDone = true;
    });
    await clock.advanceAsync(5000);
    return !isDone;
  };
  assert.equal(await isWaiting("True"), true);
  assert.equal(await isWaiting("Unknown"), false);
});
