/** Tests ownership transfer from client-side apply and from old Update managers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeBody } from "../decode.ts";
import { builtinDefinitions } from "../definitions.ts";
import type { KubeObject } from "../index.ts";
import { applyServerSide, trackManagedFields } from "./index.ts";

const definitions = builtinDefinitions();
const configMaps = definitions.find("", "v1", "configmaps")!;
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

const configMap = (data: Record<string, string>, annotations?: Record<string, string>): any => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "c", ...(annotations ? { annotations } : {}) },
  data,
});

function created(object: any, manager: string): KubeObject {
  const copy = structuredClone(object);
  trackManagedFields(configMaps, copy, undefined, { manager, nowMs: 0 });
  return copy;
}

const apply = (live: KubeObject | undefined, body: object, manager: string, nowMs = 0): any =>
  applyServerSide(configMaps, live, {
    body: new TextEncoder().encode(JSON.stringify(body)),
    manager,
    force: false,
    nowMs,
  }).object;

test("kubectl's server-side apply takes over what its client-side apply has set, and keeps the annotation up to date", () => {
  const text = JSON.stringify(configMap({ a: "1" }));
  const live = created(
    configMap({ a: "1" }, { [LAST_APPLIED]: text }),
    "kubectl-client-side-apply",
  );
  assert.throws(
    () => apply(live, configMap({ a: "2" }), "other"),
    /conflict with "kubectl-client-side-apply" using v1: \.data\.a/,
  );
  const applied = apply(live, configMap({ a: "2" }), "kubectl");
  assert.deepEqual(applied.data, { a: "2" });
  assert.deepEqual(JSON.parse(applied.metadata.annotations[LAST_APPLIED]), configMap({ a: "2" }));
});

test("a field changed by another manager since the last client-side apply is still a conflict", () => {
  const text = JSON.stringify(configMap({ a: "1" }));
  const live = created(configMap({ a: "changed" }, { [LAST_APPLIED]: text }), "editor");
  assert.throws(
    () => apply(live, configMap({ a: "2" }), "kubectl"),
    /conflict with "editor" using v1: \.data\.a/,
  );
});

test("a manager that applies what is already there gets an entry without a time", () => {
  const applied = apply(created(configMap({ a: "1" }), "m"), configMap({ a: "1" }), "other", 1000);
  const entry = applied.metadata.managedFields.find(({ manager }: any) => manager === "other");
  assert.deepEqual([entry.fieldsV1, entry.time], [{ "f:data": { "f:a": {} } }, undefined]);
});

test("an object keeps ten Update entries and merges older ones into one", () => {
  let live = created(configMap({ k0: "v" }), "m0");
  for (let i = 1; i < 14; i++) {
    const next = structuredClone(live) as any;
    next.data[`k${i}`] = "v";
    trackManagedFields(configMaps, next, live, { manager: `m${i}`, nowMs: i * 1000 });
    live = next;
  }
  const entries = live.metadata.managedFields as any[];
  assert.equal(entries.length, 10);
  const old = entries.find(({ manager }) => manager === "ancient-changes");
  assert.deepEqual(Object.keys(old.fieldsV1["f:data"]).sort(), [
    ".",
    "f:k0",
    "f:k1",
    "f:k2",
    "f:k3",
    "f:k4",
  ]);
});

test("an object with a list item that has no key has no managers", () => {
  const accounts = definitions.find("", "v1", "serviceaccounts")!;
  const account: any = {
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: { name: "a" },
    secrets: [{ name: "b" }],
  };
  trackManagedFields(accounts, account, undefined, { manager: "m", nowMs: 0 });
  assert.equal(account.metadata.managedFields.length, 1);
  const changed = structuredClone(account);
  changed.secrets.push({ namespace: "c" });
  trackManagedFields(accounts, changed, account, { manager: "m", nowMs: 0 });
  assert.equal(changed.metadata.managedFields, undefined);
});

test("a manager owns a field that it sends, even if the server drops it because its feature gate is disabled", () => {
  const leases = definitions.find("coordination.k8s.io", "v1", "leases")!;
  const body = {
    metadata: { name: "a" },
    spec: { strategy: "OldestEmulationVersion", leaseDurationSeconds: 1 },
  };
  const { object } = decodeBody(leases, new TextEncoder().encode(JSON.stringify(body)));
  assert.deepEqual(object["spec"], { leaseDurationSeconds: 1 });
  trackManagedFields(leases, object, undefined, { manager: "m", nowMs: 0 });
  const [entry] = object.metadata.managedFields as any[];
  assert.deepEqual(entry.fieldsV1, {
    "f:spec": { "f:leaseDurationSeconds": {}, "f:strategy": {} },
  });
});
