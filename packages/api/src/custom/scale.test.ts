import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "../field-error.ts";
import { validateScale } from "./scale.ts";

const PATHS = {
  specReplicasPath: ".spec.ships",
  statusReplicasPath: ".status.ships",
  labelSelectorPath: ".status.selector",
};

test("the values at the scale subresource's paths must have the right types, whatever the schema allows", () => {
  const problems = (object: object) => {
    const errors = new FieldErrors();
    validateScale(PATHS, { metadata: {}, ...object } as never, errors);
    return errors.list.map(({ field, message }) => `${field}: ${message}`);
  };
  assert.deepEqual(problems({}), []);
  assert.deepEqual(problems({ spec: { ships: 3 }, status: { ships: 2, selector: "a=b" } }), []);
  assert.deepEqual(problems({ spec: { ships: -1 } }), [
    ".spec.ships: Invalid value: -1: should be a non-negative integer",
  ]);
  assert.deepEqual(problems({ spec: [] }), [
    ".spec.ships: Invalid value: 0: .spec.ships accessor error: [] is of the type []interface {}, expected map[string]interface{}",
  ]);
  assert.deepEqual(problems({ status: { ships: "2", selector: 1 } }), [
    ".status.ships: Invalid value: 0: .status.ships accessor error: 2 is of the type string, expected int64",
    '.status.selector: Invalid value: "": .status.selector accessor error: 1 is of the type int64, expected string',
  ]);
});
