import assert from "node:assert/strict";
import { test } from "node:test";
import { BINDINGS } from "@flotilla/apiserver/bootstrap-policy";
import { permissions } from "@flotilla/cluster-spec/addons/index.ts";
import { CONTROLLERS } from "@flotilla/controller-manager";

test("the service account of each controller has a role, either upstream's or one of our add-ons", () => {
  const bindings = [...BINDINGS, ...permissions()] as { subjects?: { kind: string; name: string }[] }[];
  const accounts = new Set(
    bindings.flatMap(({ subjects = [] }) => subjects.filter(({ kind }) => kind === "ServiceAccount").map((s) => s.name)),
  );
  const without = CONTROLLERS.filter(({ account }) => account !== undefined && !accounts.has(account)).map(({ name }) => name);
  assert.deepEqual(without, []);
});
