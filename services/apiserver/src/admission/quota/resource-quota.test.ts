import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { cachedObject } from "../../storage/cached.ts";
import { admit, attributesFor, MemoryStore, type What } from "../testing/fixture.ts";
import { resourceQuota } from "./resource-quota.ts";

const quota = (hard: Record<string, string>, used: Record<string, string>, name = "q") => ({
  metadata: { name, namespace: "ns" },
  spec: { hard },
  status: { hard, used },
});

function fixture(...quotas: object[]) {
  const store = new MemoryStore().seed("resourcequotas", ...quotas);
  const getUsed = (name: string) => cachedObject(store, "resourcequotas", "ns", name)!.status!.used;
  return { store, getUsed, plugin: resourceQuota({ store, clock: new FakeClock() }) };
}

const pod = (cpu?: string) => ({
  metadata: { name: "x", namespace: "ns" },
  spec: { containers: [{ name: "c", image: "i", resources: cpu ? { requests: { cpu } } : {} }] },
});
const PODS: What = { resource: "pods" };

test("admitted pods are charged; those that don't fit are rejected", async () => {
  const { plugin, getUsed } = fixture(
    quota({ pods: "2", "requests.cpu": "1" }, { pods: "1", "requests.cpu": "0" }),
  );
  assert.equal(await admit(plugin, PODS, pod("300m")), "");
  assert.deepEqual(getUsed("q"), { pods: "2", "requests.cpu": "300m" });
  assert.equal(
    await admit(plugin, PODS, pod("800m")),
    'pods "x" is forbidden: exceeded quota: q, requested: pods=1,requests.cpu=800m, used: pods=2,requests.cpu=300m, limited: pods=2,requests.cpu=1',
  );
  assert.equal(
    await admit(plugin, PODS, pod()),
    'pods "x" is forbidden: failed quota: q: must specify requests.cpu for: c',
  );
});

test("a resource whose usage hasn't been counted yet can't be used", async () => {
  const { plugin } = fixture({
    ...quota({ secrets: "1" }, {}),
    status: { hard: { secrets: "1" } },
  });
  assert.equal(
    await admit(plugin, { resource: "secrets" }, { metadata: {} }),
    'secrets "x" is forbidden: status unknown for quota: q, resources: secrets',
  );
});

test("a dry run charges nothing", async () => {
  const { plugin, store, getUsed } = fixture(quota({ pods: "1" }, { pods: "0" }));
  assert.equal(await admit(plugin, { ...PODS, dryRun: true }, pod()), "");
  assert.deepEqual(getUsed("q"), { pods: "0" });
  assert.equal(store.writes, 0);
});

test("of many concurrent pods exactly as many as fit are admitted, with few writes", async () => {
  const { plugin, store, getUsed } = fixture(quota({ pods: "10" }, { pods: "3" }));
  const responses = await Promise.all(Array.from({ length: 40 }, () => admit(plugin, PODS, pod())));
  assert.equal(responses.filter((response) => response === "").length, 7);
  assert.deepEqual(getUsed("q"), { pods: "10" });
  assert.ok(store.writes <= 3, `${store.writes} writes`);
});

test("two servers together never admit more than the quota allows", async () => {
  const { plugin, store, getUsed } = fixture(
    quota({ "count/configmaps": "25" }, { "count/configmaps": "0" }),
  );
  const other = resourceQuota({ store, clock: new FakeClock() });
  const responses = await Promise.all(
    Array.from({ length: 60 }, (_, i) =>
      admit(i % 2 ? plugin : other, { resource: "configmaps" }, { metadata: {} }),
    ),
  );
  assert.equal(responses.filter((response) => response === "").length, 25);
  assert.deepEqual(getUsed("q"), { "count/configmaps": "25" });
});

test("if the second quota rejects, the first one is refunded", async () => {
  const { plugin, getUsed } = fixture(
    quota({ pods: "5" }, { pods: "0" }, "a"),
    quota({ pods: "1" }, { pods: "1" }, "b"),
  );
  assert.match(await admit(plugin, PODS, pod()), /exceeded quota: b/);
  assert.deepEqual([getUsed("a"), getUsed("b")], [{ pods: "0" }, { pods: "1" }]);
});

test("if the write fails after admission, the quota is refunded", async () => {
  const { plugin, getUsed } = fixture(quota({ pods: "5" }, { pods: "1" }));
  const attributes = attributesFor(PODS);
  await plugin.validate!(attributes, pod() as never, undefined);
  assert.deepEqual(getUsed("q"), { pods: "2" });
  await attributes.reservation.release();
  assert.deepEqual(getUsed("q"), { pods: "1" });
});

test("an update is charged the difference", async () => {
  const { plugin, getUsed } = fixture(
    quota(
      { "services.nodeports": "3", services: "1", "count/services": "1" },
      { "services.nodeports": "1", services: "1", "count/services": "1" },
    ),
  );
  const service = (ports: number) => ({
    metadata: { namespace: "ns" },
    spec: { type: "NodePort", ports: Array(ports).fill({ port: 1 }) },
  });
  assert.equal(
    await admit(plugin, { resource: "services", operation: "UPDATE" }, service(3), service(1)),
    "",
  );
  assert.deepEqual(getUsed("q"), {
    "services.nodeports": "3",
    services: "1",
    "count/services": "1",
  });
  assert.match(
    await admit(plugin, { resource: "services", operation: "UPDATE" }, service(4), service(3)),
    /services.nodeports=1, used/,
  );
});

test("a pod that gets a deadline is charged to the quota for terminating pods", async () => {
  const scoped = (name: string, scope: string, pods: string) => ({
    ...quota({ pods: "1" }, { pods }, name),
    spec: { hard: { pods: "1" }, scopes: [scope] },
  });
  const { plugin, getUsed } = fixture(
    scoped("ending", "Terminating", "0"),
    scoped("staying", "NotTerminating", "1"),
  );
  const terminating = { ...pod(), spec: { ...pod().spec, activeDeadlineSeconds: 60 } };
  const UPDATE: What = { ...PODS, operation: "UPDATE" };
  assert.equal(await admit(plugin, UPDATE, pod(), pod()), "");
  assert.deepEqual(getUsed("ending"), { pods: "0" });
  assert.equal(await admit(plugin, UPDATE, terminating, pod()), "");
  assert.deepEqual(getUsed("ending"), { pods: "1" });
  assert.match(await admit(plugin, PODS, terminating), /exceeded quota: ending/);
});

test("a claim that changes its class is charged to the quota of the new class", async () => {
  const scopeSelector = {
    matchExpressions: [{ scopeName: "VolumeAttributesClass", operator: "In", values: ["gold"] }],
  };
  const hard = { persistentvolumeclaims: "1", "requests.storage": "5Gi" };
  const gold = quota(hard, { persistentvolumeclaims: "0", "requests.storage": "0" });
  const { plugin, getUsed } = fixture({ ...gold, spec: { hard, scopeSelector } });
  const claim = (volumeAttributesClassName: string, storage: string) => ({
    metadata: { name: "x", namespace: "ns" },
    spec: { volumeAttributesClassName, resources: { requests: { storage } } },
  });
  const claims: What = { resource: "persistentvolumeclaims", operation: "UPDATE" };
  assert.equal(await admit(plugin, claims, claim("gold", "2Gi"), claim("silver", "2Gi")), "");
  assert.deepEqual(getUsed("q"), { persistentvolumeclaims: "1", "requests.storage": "2Gi" });
  assert.equal(await admit(plugin, claims, claim("gold", "3Gi"), claim("gold", "2Gi")), "");
  assert.deepEqual(getUsed("q"), { persistentvolumeclaims: "1", "requests.storage": "3Gi" });
});

test("the status of a claim is charged even beyond the limit, because its volume has grown already", async () => {
  const { plugin, getUsed } = fixture(
    quota({ "requests.storage": "5Gi" }, { "requests.storage": "1Gi" }),
  );
  const claim = {
    metadata: { name: "x", namespace: "ns" },
    spec: { resources: { requests: { storage: "1Gi" } } },
  };
  const grown = { ...claim, status: { allocatedResources: { storage: "9Gi" } } };
  const what: What = {
    resource: "persistentvolumeclaims",
    operation: "UPDATE",
    subresource: "status",
  };
  assert.equal(await admit(plugin, { ...what, dryRun: true }, grown, claim), "");
  assert.deepEqual(getUsed("q"), { "requests.storage": "1Gi" });
  assert.equal(await admit(plugin, what, grown, claim), "");
  assert.deepEqual(getUsed("q"), { "requests.storage": "9Gi" });
});
