import assert from "node:assert/strict";
import { test } from "node:test";
import * as z from "zod";
import { FieldErrors } from "../field-error.ts";
import { parseWithSchema } from "./zod.ts";

const SCHEMA = z.strictObject({
  name: z.string(),
  speed: z.enum(["slow", "fast"]).default("slow"),
  steps: z.array(z.strictObject({ at: z.number().min(0, "must not be negative") })).default([]),
});

test("a valid value gets its defaults", () => {
  const value = parseWithSchema(SCHEMA, { name: "a" }, new FieldErrors());
  assert.deepEqual(value, { name: "a", speed: "slow", steps: [] });
});

test("each of zod's issues becomes a field error", () => {
  const errors = new FieldErrors();
  const value = parseWithSchema(SCHEMA, { speed: "warp", steps: [{ at: -1, to: 2 }] }, errors);

  assert.equal(value, undefined);
  assert.deepEqual(
    errors.list.map(({ field, message }) => `${field}: ${message}`),
    [
      "name: Required value",
      'speed: Unsupported value: "warp": supported values: "slow", "fast"',
      "steps[0].at: Invalid value: -1: must not be negative",
      "steps[0].to: Forbidden: unknown field",
    ],
  );
});
