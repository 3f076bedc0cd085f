import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions, type KubeObject, type ResourceDefinition } from "@flotilla/api";
import type { Format } from "../request/negotiate.ts";
import { Entry } from "../storage/entry.ts";
import { listChunks, render } from "./render.ts";

const JSON_FORMAT: Format = { media: "json", as: "object", version: "v1" };
const configMaps = builtinDefinitions().find("", "v1", "configmaps")!;

const entry = (object: object) =>
  new Entry("", 1, Buffer.from(JSON.stringify(object)), "0", object as KubeObject);
const a = entry({ kind: "ConfigMap", apiVersion: "v1", metadata: { name: "a" }, data: { k: "v" } });
/** Another etcd client wrote this one, with a different field order. */
const b = entry({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "b" } });

function listed(
  definition: ResourceDefinition,
  entries: Entry[],
  format: Partial<Format> = {},
): string {
  const options = { format: { ...JSON_FORMAT, ...format }, includeObject: null, nowMs: 0 };
  const { body } = render(
    { type: "list", definition, entries, metadata: { resourceVersion: "7" } },
    options,
  );
  return body.toString().trimEnd();
}

const LIST =
  '{"kind":"ConfigMapList","apiVersion":"v1","metadata":{"resourceVersion":"7"},"items":';

test("the items of a list don't name their kind, as in upstream", () => {
  assert.equal(listed(configMaps, []), `${LIST}[]}`);
  assert.equal(
    listed(configMaps, [a, b]),
    `${LIST}[{"metadata":{"name":"a"},"data":{"k":"v"}},{"metadata":{"name":"b"}}]}`,
  );
  assert.doesNotMatch(listed(configMaps, [a, b], { media: "yaml" }), /kind: ConfigMap\n/);
});

test("a list is the same in chunks of any size", () => {
  const entries = [a, b, a];
  const list = {
    type: "list",
    definition: configMaps,
    entries,
    metadata: { resourceVersion: "7" },
  } as const;
  for (const [chunkBytes, count] of [
    [1, 3],
    [a.json.length + 1, 2],
  ]) {
    const chunks = [...listChunks(list, chunkBytes)];
    assert.equal(chunks.length, count);
    assert.equal(Buffer.concat(chunks).toString().trimEnd(), listed(configMaps, entries));
  }
});

test("custom resources and partial objects do name it", () => {
  const custom = { ...configMaps, custom: {} as NonNullable<ResourceDefinition["custom"]> };
  const list = LIST.replace('"metadata":{', '"metadata":{"continue":"",');
  assert.equal(listed(custom, [a, b]), `${list}[${a.json},${b.json}]}`);
  assert.match(listed(custom, [a], { media: "yaml" }), /kind: ConfigMap\n/);
  assert.match(
    listed(configMaps, [a], { as: "metadata" }),
    /"items":\[\{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io\/v1"/,
  );
});
