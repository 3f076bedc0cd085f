import assert from "node:assert/strict";
import { test } from "node:test";
import type { Environment } from "../environment.ts";
import { yamlText } from "../print/yaml.ts";
import { build } from "./build.ts";

/** Builds a kustomization from in-memory files. */
async function built(
  files: Record<string, string>,
  dir = "over",
): Promise<{ text: string; warnings: string }> {
  let warnings = "";
  const list = (path: string) => {
    const inside = Object.keys(files).filter((name) => name.startsWith(`${path}/`));
    return inside.length === 0
      ? undefined
      : [...new Set(inside.map((name) => name.slice(path.length + 1).split("/")[0]!))];
  };
  const env = {
    files: {
      read: async (path: string) =>
        path in files ? new TextEncoder().encode(files[path]) : undefined,
      list: async (path: string) => list(path),
    },
    printErr: (text: string) => void (warnings += text),
  } as unknown as Environment; // it uses nothing else
  return { text: (await build(env, dir)).map(yamlText).join("---\n"), warnings };
}

const BASE = {
  "base/kustomization.yaml":
    "resources: [web.yaml]\nconfigMapGenerator: [{name: page, literals: [a=b]}]\n",
  "base/web.yaml": `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    spec:
      containers:
      - {name: web, image: "nginx:1", envFrom: [{configMapRef: {name: page}}]}
`,
};

test("an overlay's names, labels, images and patches apply to the base, and references are updated", async () => {
  const overlay = `resources: [../base]
namePrefix: site-
namespace: demo
labels: [{pairs: {tier: front}, includeSelectors: true}]
images: [{name: nginx, newTag: "2"}]
replicas: [{name: web, count: 3}]
patches:
- patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec: {template: {spec: {containers: [{name: log, image: busybox}]}}}
- target: {kind: Deployment}
  patch: '[{op: add, path: /spec/paused, value: true}]'
`;
  const { text } = await built({ ...BASE, "over/kustomization.yaml": overlay });

  assert.equal(
    text,
    `apiVersion: v1
data:
  a: b
kind: ConfigMap
metadata:
  labels:
    tier: front
  name: site-page-4h2mbtbbt6
  namespace: demo
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    tier: front
  name: site-web
  namespace: demo
spec:
  paused: true
  replicas: 3
  selector:
    matchLabels:
      tier: front
  template:
    metadata:
      labels:
        tier: front
    spec:
      containers:
      - image: busybox
        name: log
      - envFrom:
        - configMapRef:
            name: site-page-4h2mbtbbt6
        image: nginx:2
        name: web
`,
  );
});

test("unsupported features are rejected, and deprecated fields only cause warnings", async () => {
  const refused = async (text: string, why: RegExp) =>
    assert.rejects(
      built({ ...BASE, "over/kustomization.yaml": text }),
      ({ message }: Error) => why.test(message),
      text,
    );
  await refused("helmCharts: [{name: a}]", /can't use the field "helmCharts"/);
  await refused("resources: [https://example.com/x]", /only reads files and directories/);
  await refused("foo: 1", /unknown field "foo"/);
  await refused(
    "resources: [../base/web.yaml]",
    /security; file 'base\/web.yaml' is not in or below 'over'/,
  );
  await refused("resources: [../over]", /cycle detected/);
  await refused("", /kustomization.yaml is empty/);
  const { warnings } = await built({ ...BASE, "over/kustomization.yaml": "bases: [../base]" });
  assert.match(warnings, /^# Warning: 'bases' is deprecated. Please use 'resources' instead/);
});

test("a misspelled field is rejected at any depth, and so is an invalid pattern", async () => {
  const refused = (text: string, why: RegExp) =>
    assert.rejects(built({ ...BASE, "over/kustomization.yaml": text }), why);
  await refused("configMapGenerator: [{name: a, literal: [a=b]}]", /json: unknown field "literal"/);
  await refused(
    "resources: [../base]\npatches: [{target: {nme: web}, patch: '{}'}]",
    /json: unknown field "nme"/,
  );
  await refused(
    "resources: [../base]\npatches: [{target: {name: 'web('}, patch: '[]'}]",
    /error parsing regexp: /,
  );
});
