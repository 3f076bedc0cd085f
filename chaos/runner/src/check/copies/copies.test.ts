import assert from "node:assert/strict";
import { test } from "node:test";
import { ClusterRoles, type KubeObject, Namespaces, Pods, Services } from "@flotilla/api";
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
});

/** No pod ever runs here, so a copy stays until it is removed. */
async function deploy(
  objects: KubeObject[],
  prepare: (api: FakeApiClient) => void,
  isTemporary = true,
) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  api.react("patch", Services.resource, () => ({ metadata: {} }));
  prepare(api);

  const copies = new Copies(
    { id: "check-x", isTemporary },
    {
      clock,
      api,
      discoverKinds: async () => [Services, ClusterRoles] as object as ServedKind[],
      listPods: () => api.all(Pods),
      note() {},
      signal: new AbortController().signal,
    },
  );
  await assert.rejects(copies.deploy(objects, { isExtra: false, timeoutMs: 0 }), NotReadyError);
  const names = () =>
    [...api.all(Namespaces), ...api.all(ClusterRoles)]
      .flatMap(({ metadata }) => (metadata.deletionTimestamp ? [] : metadata.name))
      .sort();
  const removeAll = () => Promise.all([copies.removeAll(), clock.advanceAsync(100_000)]);
  return { api, removeAll, names };
}

test("a copy avoids namespaces that exist, and removes only what it has created", async () => {
  const objects = [service("shop"), service("free"), role("theirs"), role("ours")];
  const { removeAll, names } = await deploy(objects, (api) => {
    api.seed(Namespaces, { metadata: { name: "shop" } });
    api.seed(ClusterRoles, role("theirs"));
  });
  assert.deepEqual(names(), ["check-x-1-1", "free", "ours", "shop", "theirs"]);

  await removeAll();
  assert.deepEqual(names(), ["shop", "theirs"]);
});

test("an object that someone has replaced meanwhile is left alone", async () => {
  const { api, removeAll, names } = await deploy([role("ours")], () => {});
  await api.delete(ClusterRoles, "ours");
  await api.create(ClusterRoles, role("ours"));

  await removeAll();
  assert.deepEqual(names(), ["ours"]);
});

test("on a cluster that others use, a copy never has the name of a written namespace", async () => {
  const { names } = await deploy([service("free")], () => {}, false);
  assert.deepEqual(names(), ["check-x-1"]);
});
