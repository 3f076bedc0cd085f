import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions, type KubeObject } from "@flotilla/api";
import { alwaysAllow, alwaysDeny } from "../../authz/authorizer.ts";
import { admit, PODS } from "../testing/fixture.ts";
import { ownerReferencesPermission } from "./owner-references-permission.ts";

test("setting ownerReferences requires delete permission; blockOwnerDeletion requires permission on finalizers", async () => {
  const owner = (more: object = {}) => ({
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    name: "r",
    uid: "1",
    ...more,
  });
  const owned = (...ownerReferences: object[]) =>
    ({ metadata: { name: "x", ownerReferences } }) as KubeObject;

  const denied = ownerReferencesPermission({
    authorizer: alwaysDeny,
    definitions: builtinDefinitions(),
  });
  const update = { ...PODS, operation: "UPDATE" as const };
  assert.match(
    await admit(denied, update, owned(owner()), owned()),
    /cannot set an ownerRef on a resource you can't delete: Everything is forbidden/,
  );
  assert.equal(await admit(denied, update, owned(owner()), owned(owner())), "");
  assert.equal(await admit(denied, PODS, owned(owner())), "");
  assert.match(
    await admit(denied, PODS, owned(owner({ blockOwnerDeletion: true }))),
    /refers to a resource you can't set finalizers on/,
  );

  const allowed = ownerReferencesPermission({
    authorizer: alwaysAllow,
    definitions: builtinDefinitions(),
  });
  assert.equal(
    await admit(allowed, update, owned(owner({ blockOwnerDeletion: true })), owned()),
    "",
  );

  const unknown = owned(owner({ kind: "Nothing", blockOwnerDeletion: true }));
  assert.equal(await admit(allowed, PODS, unknown), "");
  assert.match(
    await admit(denied, PODS, unknown),
    /cannot find RESTMapping for APIVersion apps\/v1 Kind Nothing/,
  );
});
