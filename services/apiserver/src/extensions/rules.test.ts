import assert from "node:assert/strict";
import { test } from "node:test";
import { buildStructural, FieldErrors, type JsonSchema, type KubeObject } from "@flotilla/api";
import { compileRules } from "./rules.ts";

const INTEGER = { type: "integer" };
const withRule = (schema: JsonSchema, rule: string): JsonSchema => ({
  ...schema,
  "x-kubernetes-validations": [{ rule }],
});
const object = (properties: object): JsonSchema => ({ type: "object", properties });
const byKey = (v: JsonSchema): JsonSchema => ({
  type: "array",
  items: object({ k: INTEGER, v }),
  "x-kubernetes-list-type": "map",
  "x-kubernetes-list-map-keys": ["k"],
});

function update(
  schema: JsonSchema,
  value: unknown,
  old = value,
): { errors: string[]; warnings: string[] } {
  const errors = new FieldErrors();
  const warnings = [] as string[];
  const thing = (spec: unknown) => ({ metadata: { name: "x" }, spec }) as KubeObject;
  compileRules(buildStructural(object({ spec: schema })))!(
    thing(value),
    thing(old),
    errors,
    (text) => warnings.push(text),
  );
  return { errors: errors.list.map(({ field, message }) => `${field}: ${message}`), warnings };
}

test("a rule that is false for an unchanged value causes a warning", () => {
  const small = withRule(INTEGER, "self < 5");
  const why = "Invalid value: 9: failed rule: self < 5";
  assert.deepEqual(update(small, 9), { errors: [], warnings: [`spec: ${why}`] });
  assert.deepEqual(update({ type: "array", items: small }, [9]), {
    errors: [],
    warnings: [`spec[0]: ${why}`],
  });
  assert.deepEqual(update({ type: "array", items: small }, [9, 1], [9]), {
    errors: [`spec[0]: ${why}`],
    warnings: [],
  });
});

test("a list of type map in another order is unchanged", () => {
  const a = { k: 1 };
  const b = { k: 2 };
  assert.deepEqual(update(withRule(byKey(INTEGER), "size(self) < 2"), [b, a], [a, b]).errors, []);
});

test("an unchanged value is rejected if its rule can't be evaluated, or if it has unknown fields", () => {
  const schema = withRule(
    { ...object({ x: INTEGER }), "x-kubernetes-preserve-unknown-fields": true },
    "self.x < 5",
  );
  assert.deepEqual(update(schema, {}).errors, [
    'spec: Invalid value: "object": no such key: x evaluating rule: self.x < 5',
  ]);
  assert.deepEqual(update(schema, { x: 9, other: 1 }).errors, [
    "spec: Invalid value: failed rule: self.x < 5",
  ]);
});

test("a null in a nullable list is an error of the expression that || can ignore", () => {
  const list = { type: "array", items: { type: "string", nullable: true } };
  assert.deepEqual(
    update(withRule(list, "self.all(x, x.startsWith('a') || true)"), [null], []).errors,
    [],
  );
});

test("the items of a long list find their old versions without a search for each", () => {
  const items = Array.from({ length: 50_000 }, (_, k) => ({ k, v: 9 }));
  assert.equal(
    update(byKey(withRule(INTEGER, "self < 5")), items, items.toReversed()).warnings.length,
    items.length,
  );
});

test("a stored rule that doesn't compile rejects every value", () => {
  assert.match(
    update(withRule(INTEGER, "self.nothing()"), 1).errors.join(),
    /^spec: Invalid value: "integer": rule compile error: /,
  );
});
