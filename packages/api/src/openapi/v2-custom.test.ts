import assert from "node:assert/strict";
import { test } from "node:test";
import { rootForV2 } from "./v2-custom.ts";

const PRESERVE = { "x-kubernetes-preserve-unknown-fields": true };
const ITEM = { type: "string" };

test("parts of a custom resource's schema that v2 can't express are left out", () => {
  const table: [what: string, schema: object, v2: object][] = [
    [
      "anyOf and not",
      { type: "object", anyOf: [{ required: ["a"] }], not: {} },
      { type: "object" },
    ],
    [
      "the type of a nullable field",
      { properties: { a: { type: "array", items: ITEM, nullable: true } } },
      { properties: { a: {} } },
    ],
    [
      "required for nullable properties",
      { required: ["a", "b"], properties: { a: { nullable: true } } },
      { required: ["b"], properties: { a: {} } },
    ],
    [
      "required with nullable map values",
      { required: ["a"], additionalProperties: { nullable: true } },
      { additionalProperties: {} },
    ],
    [
      "properties with preserve-unknown-fields",
      { properties: { a: { type: "object", properties: { b: ITEM }, ...PRESERVE } } },
      { properties: { a: PRESERVE } },
    ],
    [
      "lists that preserve unknown fields",
      { properties: { a: { type: "array", items: ITEM, ...PRESERVE } } },
      { properties: { a: PRESERVE } },
    ],
    [
      "nested schemas",
      { properties: { a: { items: { items: { nullable: true, type: "string" } } } } },
      { properties: { a: { items: { items: {} } } } },
    ],
    [
      "but ObjectMeta is still referred to",
      { properties: { metadata: { allOf: [{ $ref: "#/components/schemas/M" }] } } },
      { properties: { metadata: { allOf: [{ $ref: "#/components/schemas/M" }] } } },
    ],
  ];

  for (const [what, schema, v2] of table) {
    assert.deepEqual(rootForV2(schema as Record<string, unknown>), v2, what);
  }
});

test("the schema of an object that may have any field lists no properties", () => {
  const gvk = { "x-kubernetes-group-version-kind": [{ group: "g", version: "v", kind: "K" }] };
  assert.deepEqual(
    rootForV2({
      type: "object",
      properties: { kind: ITEM },
      description: "d",
      ...PRESERVE,
      ...gvk,
    }),
    {
      type: "object",
      ...gvk,
    },
  );
});
