import assert from "node:assert/strict";
import { test } from "node:test";
import {
  buildTemplate,
  readExperiment,
  workflow,
  writeExperiment,
} from "@flotilla/chaos-experiment";
import { findFixedAddress, findRelocationProblem, relocateExperiment } from "./copyable.ts";

const SPEC = {
  steadyState: [{ name: "db", ready: { kind: "StatefulSet", namespace: "shop", name: "db" } }],
  roles: [{ name: "primary", namespace: "shop", labelSelector: "app=db", service: "db" }],
  workloads: [{ name: "writes", namespace: "shop", redis: { host: "db.shop" } }],
  faults: workflow(
    "",
    buildTemplate("pod-kill", "pods", { mode: "one", selector: { namespaces: ["shop"] } }),
  ),
};
const read = (fields = {}) =>
  readExperiment(writeExperiment("test", { ...SPEC, ...fields }), "test");

test("a relocated experiment no longer names the original", () => {
  const service = { kind: "Service", metadata: { name: "db", namespace: "shop" } };
  const placement = { namespaces: new Map([["shop", "copy"]]) };
  const { metadata, spec } = relocateExperiment(read(), [service], placement, "-1");

  assert.equal(metadata.name, "test-1");
  assert.equal(JSON.stringify(spec), JSON.stringify(read().spec).replaceAll("shop", "copy"));
});

test("an experiment that would look at the original isn't copied", () => {
  const explain = (fields: object, file = "") =>
    findRelocationProblem(read(fields).spec, () => file) ?? "";
  const client = {
    workloads: [{ name: "own", namespace: "shop", command: ["sh"], files: ["a.sh"] }],
  };

  assert.deepEqual([explain({}), explain(client, "curl db")], ["", ""]);
  assert.match(explain(client, "curl db.shop"), /a.sh may have an address/);
  assert.match(explain({ checks: [{ name: "audit", command: ["true"] }] }), /"audit" can't/);
  assert.match(explain({ load: [{ name: "web", http: { url: "http://web" } }] }), /"web" can't/);
  assert.match(explain({ snapshot: "seeded" }), /data of the snapshot seeded/);
  assert.match(
    explain({ explore: { targets: [{ namespace: "kube-system", labelSelector: "a" }] } }),
    /kube-system/,
  );
});

test("an address that relocating doesn't rewrite is found", () => {
  const metadata = { name: "db", namespace: "shop" };
  const service = { kind: "Service", metadata, spec: { clusterIPs: ["10.96.0.7"] } };
  const find = (value: string, name = "URL") =>
    findFixedAddress(read().spec, [service, { kind: "Job", metadata, env: [{ name, value }] }]);

  for (const value of ["db.shop:80", "db-rw.shop.svc", "10.96.0.70", "shop"]) {
    assert.equal(find(value), undefined, value);
  }
  for (const value of ["db-rw.shop:5432", "http://10.96.0.7/"]) {
    assert.match(find(value) ?? "", /the Job db may have an address/, value);
  }
  assert.ok(find("shop", "NAMESPACE"));
  assert.match(findFixedAddress(read().spec, []) ?? "", /the Experiment itself/);
});
