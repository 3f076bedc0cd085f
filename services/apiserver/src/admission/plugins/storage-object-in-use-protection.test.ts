import assert from "node:assert/strict";
import { test } from "node:test";
import { admit } from "../testing/fixture.ts";
import { storageObjectInUseProtection } from "./storage-object-in-use-protection.ts";

test("a new claim gets the finalizer that protects it, but only once; other kinds get none", async () => {
  const claim = { metadata: { finalizers: ["a"] } };
  const map = { metadata: { finalizers: ["a"] } };
  for (let i = 0; i < 2; i++) {
    await admit(storageObjectInUseProtection(), { resource: "persistentvolumeclaims" }, claim);
    await admit(storageObjectInUseProtection(), { resource: "configmaps" }, map);
  }
  assert.deepEqual(
    [claim.metadata.finalizers, map.metadata.finalizers],
    [["a", "kubernetes.io/pvc-protection"], ["a"]],
  );
});
