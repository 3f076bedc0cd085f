import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import {
  ClusterRoles,
  Jobs,
  type KubeObject,
  Namespaces,
  type Pod,
  Pods,
  Services,
  StatefulSets,
  type Stored,
} from "@flotilla/api";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import type { ServedKind } from "@flotilla/client/rest/discovery.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { Copies, NotReadyError } from "./copies.ts";

const role = (name: string) => ({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRole",
  metadata: { name },
});
const service = (namespace: string) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web", namespace },
  spec: { ports: [{ port: 80 }] },
});

/** Deploys a copy. No pod ever runs here, so a copy stays until it is removed. */
async function deploy(objects: KubeObject[], prepare: (api: FakeApiClient) => void) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  prepare(api);

  const copies = new Copies("check-x", {
    clock,
    api,
    discoverKinds: async () => [Services, ClusterRoles] as object as ServedKind[],
    listPods: () => api.all(Pods),
    note() {},
    signal: new AbortController().signal,
  });
  const error = await copies
    .deploy(objects, { isExtra: false, timeoutMs: 0 })
    .catch((error) => error);
  assert.ok(error instanceof NotReadyError);
  const names = () =>
    [...api.all(Namespaces), ...api.all(ClusterRoles)]
      .filter(({ metadata }) => !metadata.deletionTimestamp)
      .map(({ metadata }) => metadata.name)
      .sort();
  const remove = () => Promise.all([copies.remove(error.placement), clock.advanceAsync(100_000)]);
  return { remove, names };
}

test("a copy avoids namespaces that exist, and removes only what it has created", async () => {
  const objects = [service("shop"), service("free"), role("theirs"), role("ours")];
  const { remove, names } = await deploy(objects, (api) => {
    api.seed(Namespaces, { metadata: { name: "shop" } });
    api.seed(ClusterRoles, role("theirs"));
  });
  assert.deepEqual(names(), ["check-x-1-1", "free", "ours", "shop", "theirs"]);

  await remove();
  assert.deepEqual(names(), ["shop", "theirs"]);
});

test("a pod that has no node for a moment doesn't fail a copy that starts slowly", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const metadata = { name: "db", namespace: "shop" };
  api.seed(StatefulSets, { metadata, spec: { replicas: 1, selector: {}, template: {} } });

  const owner = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    name: "db",
    uid: "",
    controller: true,
  };
  const startMs = clock.monotonic();
  const listPods = () => {
    const seconds = (clock.monotonic() - startMs) / 1000;
    const conditions = [{ type: "Ready", status: seconds > 30 ? "True" : "False" }];
    const spec = { containers: [], nodeName: seconds > 25 && seconds < 27 ? "" : "worker1" };
    const status = { phase: "Running", conditions };
    return [
      {
        metadata: { ...metadata, ownerReferences: [owner] },
        spec,
        status,
      } as object as Stored<Pod>,
    ];
  };
  const discoverKinds = async () => [Services] as object as ServedKind[];
  const signal = new AbortController().signal;
  const copies = new Copies("check-x", { clock, api, discoverKinds, listPods, note() {}, signal });

  const advance = async () => {
    for (let i = 0; i < 240; i++) {
      await setImmediate();
      await clock.advanceAsync(250);
    }
  };
  const [{ workloads }] = await Promise.all([
    copies.deploy([service("shop")], { isExtra: false, timeoutMs: 60_000 }),
    advance(),
  ]);
  assert.equal(workloads.length, 1);
});

test("hooks run in the order of their weights, and the first that fails ends the installation", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const created: string[] = [];
  api.react("get", Jobs.resource, () => {
    created.push(
      api.all(Jobs).find(({ metadata }) => !created.includes(metadata.name))?.metadata.name ?? "",
    );
    const type = created.at(-1) === "broken" ? "Failed" : "Complete";
    return { metadata: {}, status: { conditions: [{ type, status: "True" }] } };
  });
  const hook = (name: string, event: string, weight: number) => {
    const annotations = { "helm.sh/hook": event, "helm.sh/hook-weight": String(weight) };
    return {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name, namespace: "shop", annotations },
      spec: {
        template: { spec: { restartPolicy: "Never", containers: [{ name: "a", image: "a" }] } },
      },
    };
  };

  const copies = new Copies("check-x", {
    clock,
    api,
    discoverKinds: async () => [Jobs] as object as ServedKind[],
    listPods: () => [],
    note() {},
    signal: new AbortController().signal,
  });
  const objects = [
    hook("never", "post-install", 1),
    hook("broken", "post-install", -9),
    hook("ten", "pre-install", 10),
    hook("two", "pre-install", 2),
  ];
  await assert.rejects(
    copies.deploy(objects, { isExtra: false, timeoutMs: 0 }),
    /the hook Job broken has failed/,
  );
  assert.deepEqual([created, api.all(Jobs).length], [["two", "ten", "broken"], 3]);
});
