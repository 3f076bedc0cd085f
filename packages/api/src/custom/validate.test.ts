import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "../field-error.ts";
import { pruneObject } from "./prune.ts";
import { buildStructural, type JsonSchema } from "./structural.ts";
import { texts } from "./testing/crd.ts";
import { validateValue } from "./validate.ts";

function collectErrors(schema: JsonSchema, value: unknown): string[] {
  const errors = new FieldErrors();
  validateValue(schema, value, "spec", errors);
  return texts(errors);
}

test("errors about values have kube-openapi's messages", () => {
  for (const [schema, value, ...expected] of [
    [
      { type: "string" },
      1,
      'spec: Invalid value: "integer": spec in body must be of type string: "integer"',
    ],
    [
      { type: "integer" },
      1.5,
      'spec: Invalid value: "number": spec in body must be of type integer: "number"',
      '<nil>: Invalid value: "": Checked value must be of type integer (default format) in spec',
    ],
    [
      { type: "integer", format: "int32" },
      true,
      'spec: Invalid value: "": spec in body must be of type int32: ""',
    ],
    [{ type: "string", format: "date" }, []],
    [
      { type: "string", nullable: true, enum: ["a"] },
      null,
      'spec: Unsupported value: null: supported values: "a"',
    ],
    [{ type: "number" }, 1],
    [{ type: "string", nullable: true }, null],
    [
      { type: "string" },
      null,
      'spec: Invalid value: "null": spec in body must be of type string: "null"',
    ],
    [{ type: "string", maxLength: 2 }, "abc", "spec: Too long: may not be more than 2 bytes"],
    [
      { type: "string", minLength: 2 },
      "a",
      'spec: Invalid value: "a": spec in body should be at least 2 chars long',
    ],
    [
      { type: "string", enum: ["b", "a"] },
      "c",
      'spec: Unsupported value: "c": supported values: "b", "a"',
    ],
    [
      { type: "string", format: "date" },
      "2024-02-30",
      'spec: Invalid value: "2024-02-30": spec in body must be of type date: "2024-02-30"',
    ],
    [
      { type: "string", format: "ipv4" },
      "1.2.3.256",
      'spec: Invalid value: "1.2.3.256": spec in body must be of type ipv4: "1.2.3.256"',
    ],
    [{ type: "string", format: "date-time" }, "2024-02-29T12:00:00Z"],
    [{ type: "string", format: "nobody-knows" }, "x"],
    [{ type: "string", format: "k8s-short-name" }, "a-1"],
    [
      { type: "string", format: "k8s-short-name" },
      "a.b",
      'spec: Invalid value: "a.b": spec in body must be of type k8s-short-name: "a.b"',
    ],
    [{ type: "string", format: "k8s-long-name" }, "a.b"],
    [
      { type: "string", format: "k8s-long-name" },
      "a.B",
      'spec: Invalid value: "a.B": spec in body must be of type k8s-long-name: "a.B"',
    ],
    [{ type: "string", format: "isbn" }, "978-0321751041"],
    [
      { type: "string", format: "isbn10" },
      "0321751044",
      'spec: Invalid value: "0321751044": spec in body must be of type isbn10: "0321751044"',
    ],
    [
      { type: "integer", format: "int32" },
      2 ** 31,
      '<nil>: Invalid value: "": Checked value must be of type integer with format int32 in spec',
    ],
    [{ type: "integer" }, 2n ** 63n - 1n],
    [
      { type: "integer" },
      2 ** 63,
      'spec: Invalid value: "number": spec in body must be of type integer: "number"',
      '<nil>: Invalid value: "": Checked value must be of type integer (default format) in spec',
    ],
    [
      { type: "integer", format: "int32" },
      2n ** 60n,
      '<nil>: Invalid value: "": Checked value must be of type integer with format int32 in spec',
    ],
    [{ type: "number" }, 2n ** 60n],
    [
      { type: "string" },
      2n ** 60n,
      'spec: Invalid value: "integer": spec in body must be of type string: "integer"',
    ],
    [{ type: "integer", enum: [2n ** 60n + 1n] }, 2n ** 60n + 1n],
    [
      { type: "integer", enum: [2n ** 60n + 1n] },
      2n ** 60n,
      'spec: Unsupported value: 1152921504606846976: supported values: "1152921504606846977"',
    ],
    [{ type: "integer", minimum: 2 ** 60, maximum: 2 ** 60 }, 2n ** 60n],
    [
      { type: "integer", maximum: 2 ** 60 },
      2n ** 60n + 1n,
      "spec: Invalid value: 1152921504606846977: spec in body should be less than or equal to 1152921504606846976",
    ],
    [
      { type: "integer", minimum: 2 ** 60, exclusiveMinimum: true },
      2n ** 60n,
      "spec: Invalid value: 1152921504606846976: spec in body should be greater than 1152921504606846976",
    ],
    [{ type: "integer", multipleOf: 3 }, 3n * 2n ** 60n],
    [
      { type: "integer", multipleOf: 3 },
      3n * 2n ** 60n + 1n,
      "spec: Invalid value: 3458764513820540929: spec in body should be a multiple of 3",
    ],
    [
      { type: "number", maximum: 5.5 },
      6,
      "spec: Invalid value: 6: spec in body should be less than or equal to 5",
    ],
    [
      { type: "integer" },
      2 ** 64,
      'spec: Invalid value: "number": spec in body must be of type integer: "number"',
      '<nil>: Invalid value: "": Checked value must be of type integer (default format) in spec',
    ],
    [
      { type: "number", format: "float" },
      1e39,
      '<nil>: Invalid value: "": Checked value must be of type number with format float in spec',
    ],
    [{ type: "number", format: "int32" }, 2 ** 40],
    [{ type: "number", format: "double" }, 1e39],
    [
      { type: "integer", minimum: 1, exclusiveMinimum: true },
      1,
      "spec: Invalid value: 1: spec in body should be greater than 1",
    ],
    [{ type: "number", multipleOf: 0.1 }, 0.3],
    [
      { type: "integer", multipleOf: 3 },
      4,
      "spec: Invalid value: 4: spec in body should be a multiple of 3",
    ],
    [
      { type: "array", maxItems: 1, items: { type: "string" } },
      ["a", "b"],
      "spec: Too many: 2: must have at most 1 item",
    ],
    [
      { type: "array", minItems: 1 },
      [],
      "spec: Invalid value: 0: spec in body should have at least 1 items",
    ],
    [
      { type: "array", items: { type: "string" } },
      ["a", 1],
      'spec[1]: Invalid value: "integer": spec[1] in body must be of type string: "integer"',
    ],
    [{ type: "object", required: ["a"] }, {}, "spec.a: Required value"],
    [
      { type: "object", minProperties: 1 },
      {},
      "spec: Invalid value: 0: spec in body should have at least 1 properties",
    ],
    [
      { type: "object", additionalProperties: { type: "integer" } },
      { a: "b" },
      'spec.a: Invalid value: "string": spec.a in body must be of type integer: "string"',
    ],
    [
      { type: "object", oneOf: [{ required: ["a"] }, { required: ["b"] }] },
      {},
      '<nil>: Invalid value: "": "spec" must validate one and only one schema (oneOf). Found none valid',
      "spec.a: Required value",
    ],
    [
      { type: "object", oneOf: [{ required: ["a"] }, { required: ["b"] }] },
      { a: 1, b: 1 },
      '<nil>: Invalid value: "": "spec" must validate one and only one schema (oneOf). Found 2 valid alternatives',
    ],
    [
      { type: "integer", not: { minimum: 5 } },
      6,
      '<nil>: Invalid value: "": "spec" must not validate the schema (not)',
    ],
    [{ "x-kubernetes-int-or-string": true }, "50%"],
  ] as [JsonSchema, unknown, ...string[]][]) {
    assert.deepEqual(collectErrors(schema, value), expected, JSON.stringify([schema, value]));
  }
});

test("hostile patterns and deeply nested objects are checked quickly", () => {
  assert.equal(
    collectErrors({ type: "string", pattern: "^(a+)+$" }, `${"a".repeat(50_000)}!`).length,
    1,
  );
  let deep: unknown = {};
  for (let depth = 0; depth < 5_000; depth++) deep = { a: deep };
  const schema = buildStructural({ type: "object", "x-kubernetes-preserve-unknown-fields": true });
  assert.throws(() => pruneObject(schema, { spec: deep }), /exceeded max depth/);
});

test("subschemas that each quote a long value don't multiply its size", () => {
  const errors = new FieldErrors();
  const allOf = Array.from({ length: 200 }, () => ({ pattern: "^y" }));
  validateValue({ type: "string", allOf }, "x".repeat(100_000), "a", errors);

  assert.match(errors.list[0]?.message ?? "", /should match '\^y'$/);
  assert.ok(errors.list.reduce((sum, { message }) => sum + message.length, 0) < 2_000_000);
});
