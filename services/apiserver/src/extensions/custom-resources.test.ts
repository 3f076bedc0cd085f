import assert from "node:assert/strict";
import { test } from "node:test";
import { beforeCreate } from "@flotilla/api";
import { writeContext } from "../registry/context.ts";
import { serverFixture } from "../registry/testing/fixture.ts";
import { cachedObject } from "../storage/cached.ts";
import { startCustomResources } from "./custom-resources.ts";
import { CRDS } from "./definition.ts";
import { isEstablished } from "./status.ts";

const FINALIZER = "customresourcecleanup.apiextensions.k8s.io";
const NOW = "2025-01-01T00:00:00Z";
const crd = (plural: string, kind: string, metadata: object = {}) => ({
  kind: "CustomResourceDefinition",
  apiVersion: "apiextensions.k8s.io/v1",
  metadata: { name: `${plural}.example.com`, finalizers: [FINALIZER], ...metadata },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { plural, kind, listKind: `${kind}List`, singular: kind.toLowerCase() },
    versions: [
      { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } },
    ],
  },
});

const USER = { name: "somebody", groups: [] };

function fixture() {
  const { store, ctx, run, stop } = serverFixture();
  startCustomResources(ctx, stop.signal);
  const established = (plural: string) =>
    isEstablished(cachedObject(store, CRDS, "", `${plural}.example.com`)!);
  const served = (plural: string) => ctx.definitions.find("example.com", "v1", plural);
  return { store, ctx, run, stop, established, served };
}

test("a definition becomes established even if the first writes of its status fail", async () => {
  const { store, run, stop, established, served } = fixture();
  store.failWrites(3);
  store.seed(CRDS, crd("foos", "Foo"));
  await run(5_000);
  assert.ok(established("foos"));
  assert.ok(served("foos"));
  stop.abort();
});

test("if two CRDs claim the same names, one gets them, and the other after the first is deleted", async () => {
  const { store, run, stop, established } = fixture();
  store.seed(CRDS, crd("foos", "Foo"), crd("bars", "Foo"));
  await run(1_000);
  assert.deepEqual([established("foos"), established("bars")], [true, false]);
  store.unseed(CRDS, "foos.example.com");
  await run(1_000);
  assert.ok(established("bars"));
  stop.abort();
});

test("a deleted CRD remains until its instances are deleted, and is then removed even if some writes fail", async () => {
  const { store, ctx, run, stop, served } = fixture();
  store.seed(CRDS, crd("foos", "Foo"));
  await run(1_000);

  const instance = { kind: "Foo", apiVersion: "example.com/v1" };
  const withFinalizer = {
    ...instance,
    metadata: { name: "held", namespace: "a", finalizers: ["example.com/x"] },
  };
  store.seed(
    "example.com/foos",
    { ...instance, metadata: { name: "free", namespace: "a" } },
    withFinalizer,
  );

  const name = "foos.example.com";
  store.failWrites(2);
  const { status } = cachedObject(store, CRDS, "", name)!;
  store.seed(CRDS, { ...crd("foos", "Foo", { deletionTimestamp: NOW }), status });
  await run(10_000);

  assert.ok(!served("foos")!.advertisedVerbs!.includes("create"));
  assert.throws(
    () =>
      beforeCreate(
        served("foos")!,
        { ...instance, metadata: { name: "new" } },
        writeContext(ctx, "a", { user: USER }),
      ),
    /create not allowed while/,
  );
  assert.deepEqual(
    [...store.cache("example.com/foos").scan("")].map((entry) => [
      entry.name,
      entry.object.metadata.deletionTimestamp !== undefined,
    ]),
    [["held", true]],
  );
  assert.equal(
    cachedObject(store, CRDS, "", name)!.status!.conditions!.at(-1)!.reason,
    "InstanceDeletionInProgress",
  );

  store.unseed("example.com/foos", "held", "a");
  await run(10_000);
  assert.equal(cachedObject(store, CRDS, "", name), undefined);
  assert.equal(served("foos"), undefined);
  stop.abort();
});
