import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "../field-error.ts";
import { validateConditions } from "./conditions.ts";

const GOOD = {
  type: "Ready",
  status: "True",
  lastTransitionTime: "2026-01-01T00:00:00Z",
  reason: "AllWell",
  message: "",
};

test("a condition needs a transition time and a reason, and types are unique", () => {
  const problems = (...conditions: object[]) => {
    const errors = new FieldErrors();
    validateConditions(conditions, "c", errors);
    return errors.list.map(({ type, field }) => `${field} ${type}`);
  };
  assert.deepEqual(problems(GOOD), []);
  assert.deepEqual(problems(GOOD, { ...GOOD, status: "true" }), [
    "c[1].type FieldValueDuplicate",
    "c[1].status FieldValueNotSupported",
  ]);
  assert.deepEqual(problems({ type: "Ready", status: "False" }), [
    "c[0].lastTransitionTime FieldValueRequired",
    "c[0].reason FieldValueRequired",
  ]);
  assert.deepEqual(problems({ ...GOOD, reason: "no blanks" }), ["c[0].reason FieldValueInvalid"]);
});
