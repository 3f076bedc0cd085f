import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "../field-error.ts";
import type { KubeObject } from "../types.ts";
import { customDefinitions } from "./definition.ts";
import { createCrd, deps, texts } from "./testing/crd.ts";

test("ratcheting allows unchanged invalid values, but no new ones", () => {
  const name = { type: "string", maxLength: 3 };
  const items = { type: "object", properties: { name: { type: "string" }, title: name } };
  const byName = {
    type: "array",
    items,
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["name"],
  };
  const properties = {
    n: { type: "integer", format: "int32" },
    name,
    byName,
    texts: { type: "array", items: name },
  };
  const spec = { type: "object", properties };
  const [definition] = customDefinitions(createCrd({ type: "object", properties: { spec } }), deps);

  const thing = (fields: object) =>
    ({
      apiVersion: "example.com/v1",
      kind: "Thing",
      metadata: { name: "x" },
      spec: fields,
    }) as KubeObject;

  const update = (old: object, next: object): string[] => {
    const errors = new FieldErrors();
    definition!.strategy.validateUpdate!(thing(next), thing(old), errors, {} as never);
    return texts(errors);
  };

  assert.deepEqual(update({ n: 2 ** 40, name: "long" }, { n: 2 ** 40, name: "long", more: 1 }), []);
  assert.deepEqual(update({ n: 2 ** 40 }, { n: 2 ** 41 }), [
    '<nil>: Invalid value: "": Checked value must be of type integer with format int32 in spec.n',
  ]);
  assert.deepEqual(update({ n: 1, name: "long" }, { n: 1, name: "longer" }), [
    "spec.name: Too long: may not be more than 3 bytes",
  ]);

  const a = { name: "a", title: "long" };
  assert.deepEqual(
    update(
      { byName: [a] },
      {
        byName: [
          { name: "b", title: "b" },
          { ...a, more: 1 },
        ],
      },
    ),
    [],
    "an item is known by its keys",
  );
  assert.deepEqual(update({ texts: ["long"] }, { texts: ["long", "b"] }), [
    "spec.texts[0]: Too long: may not be more than 3 bytes",
  ]);
});

/** Returns the errors of an update that changes the spec from `old` to `next`. */
function updateErrors(properties: object, old: object, next: object): string[] {
  const [definition] = customDefinitions(
    createCrd({ type: "object", properties: { spec: { type: "object", properties } } }),
    deps,
  );
  const errors = new FieldErrors();
  const thing = (spec: object) => ({ metadata: { name: "x" }, spec }) as KubeObject;
  definition!.strategy.validateUpdate!(thing(next), thing(old), errors, {} as never);
  return texts(errors);
}

test("keys with dots are compared with their old values like all others", () => {
  const properties = {
    m: { type: "object", additionalProperties: { type: "string", maxLength: 3 } },
  };
  assert.deepEqual(
    updateErrors(properties, { m: { "a.b": "long" } }, { m: { "a.b": "long", c: "c" } }),
    [],
  );
  assert.deepEqual(updateErrors(properties, { m: { a: "a" } }, { m: { a: "a", "a.b": "long" } }), [
    "spec.m.a.b: Too long: may not be more than 3 bytes",
  ]);
});

test("an unchanged value may fail anyOf, and a list of type map is unchanged in any order", () => {
  const items = { type: "object", properties: { k: { type: "integer" } } };
  const properties = {
    text: { type: "string", anyOf: [{ maxLength: 3 }] },
    list: {
      type: "array",
      items,
      maxItems: 1,
      "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["k"],
    },
  };
  const list = [{ k: 1 }, { k: 2 }];
  assert.deepEqual(
    updateErrors(
      properties,
      { text: "long", list },
      { text: "long", list: list.toReversed(), more: 1 },
    ),
    [],
  );
});

test("rules run unless there is a blocking validation error", () => {
  const rules = () => (_: unknown, __: unknown, errors: FieldErrors) =>
    errors.invalid("spec", 1, "rule");
  const spec = { type: "object", properties: { n: { type: "integer", minimum: 1 } } };
  const [definition] = customDefinitions(createCrd({ type: "object", properties: { spec } }), {
    ...deps,
    rules,
  });
  const problems = (n: unknown): string[] => {
    const errors = new FieldErrors();
    definition!.strategy.validateCreate!({ metadata: {}, spec: { n } } as KubeObject, errors);
    return texts(errors);
  };
  assert.deepEqual(problems(0), [
    "spec.n: Invalid value: 0: spec.n in body should be greater than or equal to 1",
    "spec: Invalid value: 1: rule",
  ]);
  assert.deepEqual(problems("x"), [
    'spec.n: Invalid value: "string": spec.n in body must be of type integer: "string"',
    "<nil>: Invalid value: null: some validation rules were not checked because the object was invalid; correct the existing errors to complete validation",
  ]);
});
