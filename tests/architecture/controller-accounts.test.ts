import assert from "node:assert/strict";
import { test } from "node:test";
import { BINDINGS } from "@flotilla/apiserver/bootstrap-policy";
import { permissions } from "@flotilla/cluster-spec/addons/index.ts";
import { CONTROLLERS } from "@flotilla/controller-manager";

test("each controller's service account has a role, from upstream or from one of our addons", () => {
  const bindings = [...BINDINGS, ...permissions()] as {
    subjects?: { kind: string; name: string }[];
  }[];
  const accounts = new Set(
    bindings.flatMap(({ subjects = [] }) =>
      subjects.filter(({ kind }) => kind === "ServiceAccount").map((s) => s.name),
    ),
  );
  const without = CONTROLLERS.filter(
    ({ account }) => account !== undefined && !accounts.has(account),
  ).map(({ name }) => name);
  assert.deepEqual(without, []);
});
