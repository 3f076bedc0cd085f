/**
 * Whatever value the decoder accepts in a field must be encodable in every format, or one object
 * would break all lists of its kind.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import {
  applyDefaults,
  builtinDefinitions,
  decodeBody,
  isApiError,
  type KubeObject,
  type ResourceDefinition,
} from "@flotilla/api";
import { getStruct, type StructType } from "@flotilla/api/schema/schema.ts";
import { parseAllDocuments } from "yaml";
import { fieldPaths, withValueAt } from "../admission/testing/malformed-values.ts";
import { encodeForStorage, entryOfStored } from "../storage/entry.ts";
import { hasProtobuf, render } from "./render.ts";

const NUMBERS = [2n ** 63n - 1n, -(2n ** 63n), -(2 ** 31), 1e308];
const TEXTS = [
  "",
  "__proto__",
  "\ud800\0\x7f",
  "0000-01-01T00:00:00+23:59",
  "9999-12-31T23:59:59.999999-23:59",
  "1e999",
  "-2562047h",
];
const CONTAINERS: unknown[] = [
  [null],
  [2n ** 63n - 1n],
  { k: null },
  { k: [null] },
  { toJSON: "1e999", toString: "1", constructor: "1" },
];

function decode(definition: ResourceDefinition, body: unknown): KubeObject | undefined {
  try {
    const { object } = decodeBody(definition, Buffer.from(JSON.stringify(body)));
    applyDefaults(definition, object);
    return object;
  } catch (error) {
    if (!isApiError(error)) throw error;
    return undefined;
  }
}

test("an object with an extreme value in any field can be listed in every format", async () => {
  const samples = parseAllDocuments(
    readFileSync(new URL("../integration/kinds.yaml", import.meta.url), "utf8"),
  ).map((each) => each.toJS());
  const failures: string[] = [];
  const seen = new Set<StructType>();
  let accepted = 0;

  for (const definition of builtinDefinitions()
    .all()
    .filter(({ verbs }) => verbs.includes("list"))) {
    const sample = {
      ...samples.find(({ kind }) => kind === definition.kind),
      apiVersion: undefined,
      metadata: { name: "x" },
    };
    for (const path of fieldPaths(getStruct(definition.schema), seen)) {
      for (const value of [...NUMBERS, ...TEXTS, ...CONTAINERS]) {
        const object = decode(definition, withValueAt(sample, path, value));
        if (!object) continue;
        accepted++;

        const list = {
          type: "list" as const,
          definition,
          entries: [entryOfStored("/x", encodeForStorage(object), 1)],
          metadata: { resourceVersion: "1" },
        };
        // Typed clients reject a whole list if they can't decode one item.
        if (!decode(definition, object)) {
          failures.push(
            `${definition.kind} ${path.join(".")}=${JSON.stringify(value)} can't be read back`,
          );
        }
        for (const [media, as] of [
          ["json", "table"],
          ["yaml", "object"],
          ["protobuf", "object"],
        ] as const) {
          if (media === "protobuf" && !hasProtobuf(list)) continue;
          try {
            render(list, {
              format: { media, as, version: "v1" },
              includeObject: "Object",
              nowMs: 0,
            });
          } catch (error) {
            failures.push(
              `${definition.kind} ${path.join(".")}=${JSON.stringify(value)} as ${media} ${as}: ${error}`,
            );
          }
        }
      }
    }
  }

  assert.deepEqual(failures, []);
  assert.ok(accepted > 5000, `only ${accepted} objects were accepted`);
});
