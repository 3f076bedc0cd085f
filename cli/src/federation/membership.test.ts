import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, Namespaces, ServiceAccounts } from "@flotilla/api";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { join, removeAccess } from "./membership.ts";

const namespace = "karmada-cluster";
const labels = { "app.kubernetes.io/managed-by": "federation.flotilla.dev" };

test("join doesn't make an existing service account an administrator, and unjoin doesn't delete it", async () => {
  const clock = new FakeClock();
  const member = new FakeApiClient(clock);
  member.react("list", "clusters", () => {
    throw apiError("NotFound", "the server could not find the requested resource");
  });
  member.seed(Namespaces, { metadata: { name: "kube-system" } }, { metadata: { name: namespace } });
  member.seed(ServiceAccounts, { metadata: { name: "karmada-madrid", namespace } });
  await assert.rejects(
    join(
      clock,
      new FakeApiClient(clock),
      { api: member, server: "https://madrid" },
      { name: "madrid" },
    ),
    /ServiceAccount karmada-cluster\/karmada-madrid already exists/,
  );
  await removeAccess(member, "madrid");
  assert.deepEqual(member.writes(), []);
});

test("the credentials namespace is deleted with its last service account", async () => {
  const member = new FakeApiClient(new FakeClock());
  member.seed(Namespaces, { metadata: { name: namespace, labels } });
  for (const name of ["karmada-a", "karmada-b"]) {
    member.seed(ServiceAccounts, { metadata: { name, namespace, labels } });
  }
  await removeAccess(member, "a");
  assert.equal(member.writes("namespaces").length, 0);
  await removeAccess(member, "b");
  assert.equal(member.writes("namespaces").length, 1);
});
