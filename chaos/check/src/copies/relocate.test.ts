import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { relocate } from "./relocate.ts";

const create = (kind: string, name: string, fields: object = {}) =>
  ({ kind, metadata: { name, namespace: "shop" }, ...fields }) as KubeObject;
const placement = { namespaces: new Map([["shop", "copy"]]), hostPrefix: "c1" };
const DB = create("Service", "db");
const move = (object: KubeObject): any => relocate([object, DB], placement)[0];

test("the addresses of the application's own Services lead to the copy", () => {
  const addresses = {
    "postgres://db-0.db.shop.svc:5432": "postgres://db-0.db.copy.svc:5432",
    "db.shop,db.shop": "db.copy,db.copy",
    db: "db",
    "mydb.shop": "mydb.shop",
    "db.shopping": "db.shopping",
    "db.shop.example.com": "db.shop.example.com",
    "created-by-operator.shop.svc.cluster.local": "created-by-operator.copy.svc.cluster.local",
    "db.other.svc": "db.other.svc",
  };
  for (const [written, expected] of Object.entries(addresses)) {
    assert.equal(move(create("ConfigMap", "c", { data: { url: written } })).data.url, expected);
    assert.equal(
      atob(move(create("Secret", "s", { data: { url: btoa(written) } })).data.url),
      expected,
    );
  }
});

test("a ConfigMap's keys mean nothing, and other fields may name a namespace or a file", () => {
  const data = { name: "db.shop", namespace: "shop" };
  assert.deepEqual(move(create("ConfigMap", "c", { data })).data, {
    name: "db.copy",
    namespace: "shop",
  });

  const subjects = [
    { name: "db.shop", namespace: "shop" },
    { name: "a", namespace: "other" },
  ];
  const binding = move(create("RoleBinding", "b", { subjects }));
  assert.deepEqual(binding.subjects, [{ name: "db.shop", namespace: "copy" }, subjects[1]]);
  assert.equal(binding.metadata.namespace, "copy");
  assert.equal(subjects[0]?.namespace, "shop", "the input is unchanged");
});

test("a copy takes no address, port or host from the original", () => {
  const spec = {
    clusterIP: "10.96.0.9",
    externalIPs: ["1.2.3.4"],
    ports: [{ port: 80, nodePort: 30_001 }],
  };
  assert.deepEqual(move(create("Service", "web", { spec })).spec, { ports: [{ port: 80 }] });
  assert.equal(
    move(create("Service", "web", { spec: { clusterIP: "None" } })).spec.clusterIP,
    "None",
  );

  const rules = [{ host: "shop.test" }, { host: "*.shop.test" }, {}];
  assert.deepEqual(move(create("Ingress", "web", { spec: { rules, defaultBackend: {} } })).spec, {
    rules: [{ host: "c1.shop.test" }, { host: "c1.shop.test" }, { host: "c1.localhost" }],
  });
});

test("a copy gets none of the cluster's requests, and runs no CronJobs", () => {
  const backend = { service: { name: "web" } };
  assert.deepEqual(move(create("Ingress", "web", { spec: { defaultBackend: backend } })).spec, {
    rules: [
      { host: "c1.localhost", http: { paths: [{ path: "/", pathType: "Prefix", backend }] } },
    ],
  });

  const parentRefs = [{ name: "a" }, { name: "b", namespace: "shop" }, { namespace: "shared" }];
  assert.deepEqual(move(create("HTTPRoute", "web", { spec: { parentRefs } })).spec.parentRefs, [
    { name: "a" },
    { name: "b", namespace: "copy" },
  ]);
  assert.equal(move(create("CronJob", "mail", { spec: {} })).spec.suspend, true);
});
