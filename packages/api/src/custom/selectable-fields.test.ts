import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "../field-error.ts";
import type { CustomResourceDefinition } from "./crd.ts";
import { formatWarnings } from "./format-warnings.ts";
import { createCrd, texts } from "./testing/crd.ts";
import { validateCrdSchemas } from "./validate-schema.ts";

const withSpec = (properties: object, version: object = {}): CustomResourceDefinition => {
  const crd = createCrd({ type: "object", properties: { spec: { type: "object", properties } } });
  Object.assign(crd.spec.versions[0]!, version);
  return crd;
};

test("selectable fields must be strings, integers or booleans, and at most eight", () => {
  const types = {
    a: { type: "string" },
    b: { type: "array", items: { type: "string" } },
    m: { type: "object", additionalProperties: { type: "string" } },
  };

  const problems = (...paths: string[]): string[] => {
    const errors = new FieldErrors();
    validateCrdSchemas(
      withSpec(types, { selectableFields: paths.map((jsonPath) => ({ jsonPath })) }),
      errors,
    );
    return texts(errors);
  };

  assert.deepEqual(problems(".spec.a", ".spec.m.key"), []);
  assert.deepEqual(problems(".spec.b", ".spec.c", "spec.a", ".spec.a", ".spec.a"), [
    'spec.selectableFields[0].jsonPath: Invalid value: ".spec.b": must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.',
    'spec.selectableFields[1].jsonPath: Invalid value: ".spec.c": is an invalid path: does not refer to a valid field',
    'spec.selectableFields[2].jsonPath: Invalid value: "spec.a": is an invalid path: expected [ or . but got: spec',
    'spec.selectableFields[4].jsonPath: Duplicate value: ".spec.a"',
  ]);

  const nine = Array.from({ length: 9 }, (_, index) => `.spec.m.k${index}`);
  assert.deepEqual(problems(...nine), [
    "spec.selectableFields: Too many: 9: must have at most 8 items",
  ]);
});

test("new formats that the server doesn't check cause a warning", () => {
  const odd = withSpec({
    a: { type: "string", format: "odd" },
    b: { type: "array", items: { type: "integer", format: "int8" } },
  });
  const fine = withSpec({
    a: { type: "string", format: "date-time" },
    b: { type: "number", format: "double" },
  });
  assert.deepEqual(formatWarnings(odd), [
    'unrecognized format "odd"',
    'unrecognized format "int8"',
  ]);
  assert.deepEqual([formatWarnings(odd, odd), formatWarnings(fine)], [[], []]);
});
