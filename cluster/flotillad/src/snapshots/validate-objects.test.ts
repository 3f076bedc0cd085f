import assert from "node:assert/strict";
import { test } from "node:test";
import { validateObjects } from "./validate-objects.ts";

const metadata = { name: "a", namespace: "default", uid: "11111111-2222-3333-4444-555555555555" };
const containers = [{ name: "app", image: "app:1" }];
const pod = { metadata, spec: { containers } };

function validate(resource: string, object: object | string): void {
  const key = Buffer.from(`/registry/${resource}/default/a`);
  const value = Buffer.from(typeof object === "string" ? object : JSON.stringify(object));
  validateObjects([
    { key, value, createRevision: 1, modRevision: 1, version: 1, lease: "0", ttlSeconds: 0 },
  ]);
}

test("what an API server stores is accepted", () => {
  validate("pods", {
    metadata,
    spec: { containers, ephemeralContainers: [{ name: "debug", image: "app:1" }] },
  });
  validate("example.com/widgets", { metadata, spec: 1 });
  validate("secrets", "k8s:enc:aesgcm:v1:key:data");
  validate("allocations", "");
});

const INVALID: [resource: string, object: object | string, error: RegExp][] = [
  [
    "pods",
    { metadata, spec: { containers, volumes: [{ name: "a/link", emptyDir: {} }] } },
    /pods.default.a: .*volumes\[0\].name/,
  ],
  [
    "pods",
    { metadata, spec: { containers, ephemeralContainers: [{ name: "../x", image: "a" }] } },
    /ephemeralContainers\[0\].name/,
  ],
  [
    "pods",
    { ...pod, metadata: { ...metadata, uid: "a".repeat(32) } },
    /metadata.uid.*must be a UUID/,
  ],
  ["pods", { ...pod, metadata: { ...metadata, namespace: "kube-system" } }, /must match the key/],
  ["pods", { ...pod, status: { podIPs: [{ ip: "; flush ruleset" }] } }, /status.podIP/],
  ["pods", { ...pod, status: { podIP: "; flush ruleset" } }, /flush ruleset/],
  ["pods", { metadata, spec: { containers, hostPID: "yes" } }, /cannot unmarshal string/],
  ["pods", "k8s\0protobuf", /not a JSON object/],
  [
    "endpointslices",
    { metadata, addressType: "IPv4", endpoints: [{ addresses: ["x"] }] },
    /addresses\[0\]/,
  ],
  ["example.com/widgets", { metadata: { ...metadata, uid: "../.." } }, /must be a UUID/],
];

for (const [resource, object, error] of INVALID) {
  test(`invalid ${resource} are refused: ${error.source}`, () =>
    assert.throws(() => validate(resource, object), error));
}
