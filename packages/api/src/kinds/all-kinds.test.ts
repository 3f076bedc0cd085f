/** Property tests for every kind, with objects generated from its schema. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { decodeBody } from "../decode.ts";
import type { ResourceDefinition } from "../definition.ts";
import { builtinDefinitions } from "../definitions.ts";
import { cloneJson } from "../json-equal.ts";
import { encodeProtobuf } from "../protobuf/envelope.ts";
import {
  enumValues,
  type Field,
  getStruct,
  isSchemaUnion,
  JSON_SCHEMA,
  type StructType,
} from "../schema/schema.ts";
import type { KubeObject } from "../types.ts";

const definitions = builtinDefinitions();
const RUNS = 8;
/** Objects are nested up to this depth. Optional fields further down are left out. */
const MAX_DEPTH = 5;

const text = fc.string({ maxLength: 6 });
const nonEmptyText = fc.string({ minLength: 1, maxLength: 6 });
/** Generates scalar values in canonical form. */
const SCALARS: Record<string, fc.Arbitrary<unknown>> = {
  bool: fc.boolean(),
  int32: fc.integer(),
  int64: fc.maxSafeInteger(),
  float64: fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => value + 0),
  bytes: fc.uint8Array({ maxLength: 5 }).map((bytes) => Buffer.from(bytes).toString("base64")),
  quantity: fc.constantFrom("1", "250m", "1Gi", "3k"),
  intstr: fc.oneof(fc.integer(), nonEmptyText),
  time: fc.constantFrom("2025-01-02T03:04:05Z", "1999-12-31T23:59:59Z"),
  microtime: fc.constantFrom("2025-01-02T03:04:05.000006Z"),
  duration: fc.constantFrom("1m30s", "0s"),
  raw: fc.dictionary(fc.constantFrom("a", "b"), fc.oneof(fc.integer(), text), { maxKeys: 2 }),
  json: fc.oneof(fc.integer(), nonEmptyText, fc.constant({ a: [1] })),
  fields: fc.constant({ "f:a": {} }),
};

function createScalarArbitrary(field: Field, depth: number): fc.Arbitrary<unknown> {
  if (field.scalar === "string") {
    const values =
      field.alias === undefined ? [] : enumValues(field.alias).filter((value) => value !== "");
    return values.length > 0 ? fc.constantFrom(...values) : text;
  }
  if (!isSchemaUnion(field.scalar)) return SCALARS[field.scalar!]!;
  const schema = structArbitrary(getStruct(JSON_SCHEMA), depth + 1);
  if (field.scalar === "schemaOrBool") return fc.oneof(fc.boolean(), schema);
  const item: fc.Arbitrary<unknown> = field.scalar === "schemaOrArray" ? schema : text;
  return fc.oneof(schema, fc.array(item, { minLength: 1, maxLength: 2 }));
}

function createElementArbitrary(field: Field, depth: number): fc.Arbitrary<unknown> {
  return field.ref !== undefined
    ? structArbitrary(getStruct(field.ref), depth + 1)
    : createScalarArbitrary(field, depth);
}

function createMemberArbitrary(field: Field, depth: number): fc.Arbitrary<unknown> {
  if (field.container === "one") return createElementArbitrary(field, depth);
  const list = fc.array(createElementArbitrary(field, depth), { minLength: 1, maxLength: 2 });
  if (field.container === "list") return list;
  const key = fc.constantFrom("k", "example.com/k", "__proto__");
  return fc
    .array(fc.tuple(key, field.container === "map" ? createElementArbitrary(field, depth) : list), {
      minLength: 1,
      maxLength: 2,
    })
    .map((entries) => {
      const map: Record<string, unknown> = {};
      for (const [name, value] of entries) {
        Object.defineProperty(map, name, {
          value,
          writable: true,
          enumerable: true,
          configurable: true,
        });
      }
      return map;
    });
}

function structArbitrary(type: StructType, depth: number): fc.Arbitrary<Record<string, unknown>> {
  const members = [...type.fields.values()].filter(
    (field) => field.json !== "kind" && field.json !== "apiVersion",
  );
  const always = new Set(type.always.map(({ json }) => json));
  const expected = depth < MAX_DEPTH ? members : members.filter(({ json }) => always.has(json));
  const model = Object.fromEntries(
    expected.map((field) => [
      field.json,
      fc.option(fc.constant(field), { nil: undefined, freq: 3 }),
    ]),
  );
  return fc.record(model).chain((chosen) => {
    const fields = Object.values(chosen).filter((field): field is Field => field !== undefined);
    return fc.record(
      Object.fromEntries(fields.map((field) => [field.json, createMemberArbitrary(field, depth)])),
    );
  });
}

const bytes = (object: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(object));

for (const def of definitions.all()) {
  test(`${def.group}/${def.version} ${def.kind}: JSON and protobuf agree, and defaulting is idempotent`, () => {
    const generated = structArbitrary(getStruct(def.schema), 0);
    fc.assert(
      fc.property(generated, (raw) => checkInvariants(def, raw)),
      { numRuns: RUNS },
    );
  });
}

test("every kind makes a table row for an object that only has metadata, like a watch's bookmark", () => {
  for (const def of definitions.all()) {
    assert.equal(
      def.row({ metadata: { resourceVersion: "1" } }, 0).length,
      def.columns.length,
      def.kind,
    );
  }
});

function checkInvariants(def: ResourceDefinition, raw: Record<string, unknown>): void {
  const { object, warnings } = decodeBody(def, bytes(raw), { fieldValidation: "Warn" });
  assert.deepEqual(warnings, []);
  assert.deepEqual(decodeBody(def, bytes(object)).object, object, "JSON again");
  const contentType = "application/vnd.kubernetes.protobuf";
  const again = decodeBody(def, encodeProtobuf(def.schema, object), { contentType }).object;
  assert.deepEqual(sorted(again), sorted(object), "protobuf and back");
  const once = cloneJson(object);
  once.metadata ??= {};
  def.defaults(once);
  const twice = cloneJson(once);
  def.defaults(twice);
  assert.deepEqual(twice, once, "defaults again");
  def.row(once, 0);
}

/**
 * Sorts the members and removes empty lists, because protobuf doesn't distinguish an empty list
 * from a missing one.
 */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value as KubeObject)
      .map(([key, member]): [string, unknown] => [key, sorted(member)])
      .filter(([, member]) => !(Array.isArray(member) && member.length === 0))
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );
}
