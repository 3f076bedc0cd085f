import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeObject } from "./decode.ts";

const decode = (object: object) => decodeObject(object as never, "app.yaml");
const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "web" } };
const widget = { apiVersion: "example.test/v1", kind: "Widget", metadata: { name: "web" } };

test("an empty key is absent, and a typo stays for the cluster to reject", () => {
  const spec = { containers: [{ name: "a", env: null, imag: "a" }], volumes: null };
  assert.deepEqual(decode({ ...pod, spec }), {
    ...pod,
    spec: { containers: [{ name: "a", imag: "a" }] },
  });
});

test("a custom resource keeps its nulls, except in its metadata", () => {
  const object = { ...widget, metadata: { name: "web", labels: null }, spec: { a: null } };
  assert.deepEqual(decode(object), { ...widget, spec: { a: null } });
});

test("a wrong type is reported with the file, the object and the field", () => {
  const metadata = { name: "web", annotations: { "helm.sh/hook": 5 } };
  for (const object of [pod, widget]) {
    assert.throws(() => decode({ ...object, metadata }), {
      message:
        /^app\.yaml: (Pod|Widget) web: .*cannot unmarshal number .*annotations of type string$/,
    });
  }
});
