import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions, decodeBody } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { alterField, emptyObjects, grown } from "./grow.ts";

const OBJECTS_PER_KIND = 20;

test("added fields are in the schema of the kind, with values of the right type", () => {
  const definitions = builtinDefinitions();
  const random = seededRandom(1);
  for (const emptyObject of emptyObjects([])) {
    const [version, group = ""] = emptyObject.apiVersion.split("/").reverse();
    const definition = definitions.findKind(group, version!, emptyObject.kind)!;
    for (let count = 0; count < OBJECTS_PER_KIND; count++) {
      const object = grown(emptyObject, random);
      const { warnings } = decodeBody(definition, Buffer.from(JSON.stringify(object)), {
        fieldValidation: "Warn",
      });
      assert.deepEqual(warnings, [], JSON.stringify(object));
    }
  }
});

test("what was there stays as it is, and the same seed makes the same object", () => {
  const map = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { b: "c" } };
  const first = grown(map, seededRandom(2));
  assert.deepEqual(first, grown(map, seededRandom(2)));
  assert.deepEqual({ ...first, data: map.data, metadata: { ...first.metadata, name: "a" } }, first);
  assert.notDeepEqual(first, map);
  const custom = { apiVersion: "example.com/v1", kind: "Voyage", metadata: {} };
  assert.equal(grown(custom, seededRandom(2)), custom);
});

test("an altered object has another value in one field", () => {
  const map = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, immutable: true };
  const random = seededRandom(3);
  const results = Array.from({ length: 20 }, () => alterField(map, random));
  assert.deepEqual(new Set(results.map(({ immutable }) => immutable)), new Set([true, false]));
  assert.deepEqual(new Set(results.map(({ metadata }) => metadata.name)), new Set(["a"]));
});

test("kinds that no object has begin with an empty one", () => {
  const map = { apiVersion: "v1", kind: "ConfigMap", metadata: {} };
  const kinds = emptyObjects([map]).map(({ apiVersion, kind }) => `${apiVersion}/${kind}`);
  assert.ok(kinds.includes("flowcontrol.apiserver.k8s.io/v1/FlowSchema"));
  assert.ok(!kinds.includes("v1/ConfigMap"));
});
