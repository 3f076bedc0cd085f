import assert from "node:assert/strict";
import { test } from "node:test";
import { apiFixture } from "../testing/api.ts";

const MAPS = "/api/v1/namespaces/ns/configmaps";
const MERGE = "application/merge-patch+json";
const map = (data: object, metadata: object = {}) => ({
  kind: "ConfigMap",
  apiVersion: "v1",
  metadata: { name: "a", namespace: "ns", ...metadata },
  data,
});

test("an update with an old resourceVersion is a conflict, and one without any replaces the object", async () => {
  const { request: send } = apiFixture();
  const first = await send("POST", MAPS, map({ n: "1" }));
  await send("PUT", `${MAPS}/a`, { ...first, data: { n: "2" } });
  assert.match(
    await send("PUT", `${MAPS}/a`, { ...first, data: { n: "3" } }),
    /^Conflict: .*the object has been modified/,
  );
  assert.deepEqual((await send("PUT", `${MAPS}/a`, map({ n: "4" }))).data, { n: "4" });
  assert.match(await send("PUT", `${MAPS}/b`, map({}, { name: "b" })), /^NotFound/);
});

test("an update with another UID is a conflict, because it targets a deleted object", async () => {
  const { request: send } = apiFixture();
  const { metadata } = await send("POST", MAPS, map({ n: "1" }));
  const response = await send("PUT", `${MAPS}/a`, map({ n: "2" }, { uid: "other" }));
  assert.match(
    response,
    /^Conflict: .*Precondition failed: UID in precondition: other, UID in object meta: /,
  );
  assert.ok(response.endsWith(metadata.uid));
});

test("some kinds can be created by an update, if the user may create them, and some reject updates without a resourceVersion", async () => {
  const { request: send, ctx } = apiFixture();
  const leases = "/apis/coordination.k8s.io/v1/namespaces/ns/leases";
  const lease = {
    kind: "Lease",
    apiVersion: "coordination.k8s.io/v1",
    metadata: { name: "l", namespace: "ns" },
    spec: {},
  };
  const { authorize } = ctx.authorizer;
  ctx.authorizer.authorize = ({ verb }) => ({ allowed: false, denied: false, reason: verb });
  assert.match(
    await send("PUT", `${leases}/l`, lease),
    /^Forbidden: .* cannot create resource "leases"/,
  );
  ctx.authorizer.authorize = authorize;
  assert.ok((await send("PUT", `${leases}/l`, lease)).metadata.uid);
  assert.match(
    await send("PUT", `${leases}/l`, lease),
    /^Invalid: .*metadata.resourceVersion: Invalid value: 0: must be specified for an update/,
  );
});

test("a status update doesn't change the spec, and vice versa", async () => {
  const { request: send } = apiFixture();
  const pods = "/api/v1/namespaces/ns/pods";
  const pod = {
    kind: "Pod",
    apiVersion: "v1",
    metadata: { name: "p", namespace: "ns" },
    spec: { containers: [{ name: "c", image: "i" }] },
  };
  const created = await send("POST", pods, pod);

  const changed = {
    ...created,
    spec: { ...created.spec, activeDeadlineSeconds: 9 },
    status: { ...created.status, phase: "Running" },
  };
  const status = await send("PUT", `${pods}/p/status`, changed);
  assert.deepEqual(
    [status.status.phase, status.spec.activeDeadlineSeconds],
    ["Running", undefined],
  );

  const spec = await send("PUT", `${pods}/p`, {
    ...status,
    spec: changed.spec,
    status: { phase: "Failed" },
  });
  assert.deepEqual([spec.status.phase, spec.spec.activeDeadlineSeconds], ["Running", 9]);
});

test("concurrent patches all take effect", async () => {
  const { request: send } = apiFixture();
  await send("POST", MAPS, map({}));
  const keys = Array.from({ length: 10 }, (_, i) => `k${i}`);
  await Promise.all(keys.map((key) => send("PATCH", `${MAPS}/a`, { data: { [key]: "1" } }, MERGE)));
  assert.deepEqual(Object.keys((await send("GET", `${MAPS}/a`)).data).sort(), keys);
});

test("concurrent applies of a new object all succeed", async () => {
  const { request: send } = apiFixture();
  const apply = (key: string) =>
    send(
      "PATCH",
      `${MAPS}/a?fieldManager=${key}`,
      { ...map({ [key]: "1" }) },
      "application/apply-patch+yaml",
    );
  const responses = await Promise.all(["x", "y", "z"].map(apply));
  assert.deepEqual(
    responses.map(({ kind }) => kind),
    ["ConfigMap", "ConfigMap", "ConfigMap"],
  );
  assert.deepEqual(Object.keys((await send("GET", `${MAPS}/a`)).data).sort(), ["x", "y", "z"]);
});

test("an update that changes nothing isn't written", async () => {
  const { request: send, store } = apiFixture();
  const created = await send("POST", MAPS, map({ n: "1" }));
  const { writes } = store;
  assert.equal(
    (await send("PUT", `${MAPS}/a`, created)).metadata.resourceVersion,
    created.metadata.resourceVersion,
  );
  assert.equal(store.writes, writes);
});

test("the first update of a claim is written even if it changes nothing, as in upstream, but not the second", async () => {
  const { request: send } = apiFixture();
  const claims = "/api/v1/namespaces/ns/persistentvolumeclaims";
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const created = await send("POST", claims, {
    ...map({}),
    kind: "PersistentVolumeClaim",
    data: undefined,
    spec,
  });
  const versions = [created.metadata.resourceVersion];
  for (let i = 0; i < 2; i++) {
    versions.push((await send("PATCH", `${claims}/a`, {}, MERGE)).metadata.resourceVersion);
  }
  assert.notEqual(versions[1], versions[0]);
  assert.equal(versions[2], versions[1]);
});

test("a dry run returns the result and writes nothing", async () => {
  const { request: send, store } = apiFixture();
  await send("POST", MAPS, map({ n: "1" }));
  const { writes } = store;
  assert.deepEqual(
    (await send("PATCH", `${MAPS}/a?dryRun=All`, { data: { n: "2" } }, MERGE)).data,
    { n: "2" },
  );
  assert.equal(store.writes, writes);
});

test("a terminating object is deleted when an update removes its last finalizer", async () => {
  const { request: send } = apiFixture();
  await send("POST", MAPS, map({}, { finalizers: ["example.com/a"] }));
  const marked = await send("DELETE", `${MAPS}/a`);
  assert.ok(marked.metadata.deletionTimestamp);
  await send("PATCH", `${MAPS}/a`, { metadata: { finalizers: null } }, MERGE);
  assert.match(await send("GET", `${MAPS}/a`), /^NotFound/);
});
