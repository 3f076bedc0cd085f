/**
 * Pruning of custom resources. Each row has a schema for `spec`, the spec that is sent, and the
 * spec that is stored.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultObject, pruneObject } from "./prune.ts";
import { buildStructural, type JsonSchema } from "./structural.ts";

const PRESERVE = { "x-kubernetes-preserve-unknown-fields": true };
const EMBEDDED = { "x-kubernetes-embedded-resource": true };
const text = { type: "string" };
const object = (properties?: JsonSchema, rest: JsonSchema = {}): JsonSchema => ({
  type: "object",
  ...(properties && { properties }),
  ...rest,
});
const list = (items: JsonSchema, rest: JsonSchema = {}): JsonSchema => ({
  type: "array",
  items,
  ...rest,
});

type Row = [what: string, schema: JsonSchema, sent: unknown, stored: unknown];

const PRUNING: Row[] = [
  ["an object keeps only declared fields", object({ a: text }), { a: "1", b: "2" }, { a: "1" }],
  [
    "an object may preserve unknown fields",
    object({ a: text }, PRESERVE),
    { a: "1", b: { c: 1 } },
    { a: "1", b: { c: 1 } },
  ],
  [
    "but not in its declared properties",
    object({ a: object({}) }, PRESERVE),
    { a: { x: 1 }, b: 1 },
    { a: {}, b: 1 },
  ],
  [
    "a nested object may preserve its unknown fields",
    object({ a: object({}, PRESERVE) }),
    { a: { x: 1 }, b: 1 },
    { a: { x: 1 } },
  ],
  ["a list prunes its items' unknown fields", list(object()), [{ x: 1 }], [{}]],
  [
    "a list may preserve unknown fields of its items",
    list(object(), PRESERVE),
    [{ "pipeline.id": "main" }],
    [{ "pipeline.id": "main" }],
  ],
  ["for items of items, too", list(list(object()), PRESERVE), [[{ x: 1 }]], [[{ x: 1 }]]],
  [
    "but not in its items' declared properties",
    list(object({ a: object() }), PRESERVE),
    [{ x: 1, a: { x: 1 } }],
    [{ x: 1, a: {} }],
  ],
  [
    "items may preserve unknown fields",
    list(object({ a: text }, PRESERVE)),
    [{ x: { y: 1 } }],
    [{ x: { y: 1 } }],
  ],
  [
    "a map's values follow their schema",
    object(undefined, { additionalProperties: object({ a: text }) }),
    { k: { a: "1", b: 1 } },
    { k: { a: "1" } },
  ],
  [
    "preserve-unknown-fields on a map applies only to the map itself",
    object(undefined, { ...PRESERVE, additionalProperties: object({}) }),
    { k: { b: 1 } },
    { k: {} },
  ],
  [
    "map values may preserve too",
    object(undefined, { additionalProperties: PRESERVE }),
    { k: { b: 1 }, l: [1] },
    { k: { b: 1 }, l: [1] },
  ],
  [
    "an untyped map prunes nested fields",
    object(undefined, { additionalProperties: true }),
    { k: "v", o: { b: 1 } },
    { k: "v", o: {} },
  ],
  [
    "int-or-string is a value",
    object({ p: { "x-kubernetes-int-or-string": true } }),
    { p: "80%", q: 1 },
    { p: "80%" },
  ],
  [
    "an embedded resource has kind and metadata",
    object({ spec: object({}) }, EMBEDDED),
    { apiVersion: "v1", kind: "K", metadata: { name: "n", wrong: 1 }, spec: { x: 1 }, other: 1 },
    { apiVersion: "v1", kind: "K", metadata: { name: "n" }, spec: {} },
  ],
  [
    "an embedded resource may preserve unknown fields",
    object(undefined, { ...EMBEDDED, ...PRESERVE }),
    { kind: "K", metadata: { name: "n", wrong: 1 }, spec: { x: 1 } },
    { kind: "K", metadata: { name: "n" }, spec: { x: 1 } },
  ],
  [
    "embedded resources in a list that preserves unknown fields",
    list(object({}, EMBEDDED), PRESERVE),
    [{ metadata: { wrong: 1 }, x: 1 }],
    [{ metadata: {}, x: 1 }],
  ],
];

const NULLABLE = { ...text, nullable: true };
const DEFAULTED = { ...text, default: "d" };
const DEFAULTING: Row[] = [
  ["a missing member gets its default", object({ a: DEFAULTED }), {}, { a: "d" }],
  ["a non-nullable null is defaulted", object({ a: DEFAULTED }), { a: null }, { a: "d" }],
  [
    "a nullable null stays",
    object({ a: { ...DEFAULTED, nullable: true } }),
    { a: null },
    { a: null },
  ],
  ["a null without a default is pruned", object({ a: text }), { a: null }, {}],
  ["unless it is nullable", object({ a: NULLABLE }), { a: null }, { a: null }],
  ["a null without a schema is preserved", object({}, PRESERVE), { a: null }, { a: null }],
  ["defaults may be null", object({ a: { ...NULLABLE, default: null } }), {}, {}],
  ["a missing parent's fields aren't defaulted", object({ a: object({ b: DEFAULTED }) }), {}, {}],
  [
    "a default gets defaults of its own",
    object({ a: object({ b: DEFAULTED }, { default: {} }) }),
    {},
    { a: { b: "d" } },
  ],
  [
    "items get defaults",
    list(object({ a: DEFAULTED })),
    [{}, { a: "1" }],
    [{ a: "d" }, { a: "1" }],
  ],
  ["null items, too", list({ ...object({ a: DEFAULTED }), default: {} }), [null], [{ a: "d" }]],
  ["a null item without a default is left to validation", list(text), [null], [null]],
  [
    "a map's values get defaults",
    object(undefined, { additionalProperties: object({ a: DEFAULTED }) }),
    { k: {} },
    { k: { a: "d" } },
  ],
  [
    "a map's nulls",
    object(undefined, { additionalProperties: { ...text, default: "d" } }),
    { k: null },
    { k: "d" },
  ],
  [
    "a map's nulls without a default are pruned",
    object(undefined, { additionalProperties: text }),
    { k: null },
    {},
  ],
  [
    "defaults apply with preserve-unknown-fields",
    object({ a: DEFAULTED }, PRESERVE),
    { x: {} },
    { x: {}, a: "d" },
  ],
  [
    "int-or-string",
    object({ p: { "x-kubernetes-int-or-string": true, default: 80 } }),
    {},
    { p: 80 },
  ],
];

for (const [what, schema, sent, stored] of [...PRUNING, ...DEFAULTING]) {
  test(what, () => {
    const structural = buildStructural(object({ spec: schema }));
    const resource = { metadata: { name: "n" }, spec: structuredClone(sent) };
    pruneObject(structural, resource);
    defaultObject(structural, resource);
    assert.deepEqual(resource.spec, stored);
  });
}
