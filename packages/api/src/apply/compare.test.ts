import assert from "node:assert/strict";
import { test } from "node:test";
import type { Shape } from "../schema/shape.ts";
import { compare } from "./compare.ts";

const SCHEMALESS: Shape = { kind: "any", atomic: false };

test("a schemaless value that changes to or from an object has its fields added or removed", () => {
  const none = { added: {}, modified: {}, removed: {} };
  const object = { a: { b: 1 } };
  const text = { a: "x" };
  assert.deepEqual(compare(SCHEMALESS, object, text), {
    ...none,
    removed: { "f:a": { "f:b": {} } },
    modified: { "f:a": {} },
  });
  assert.deepEqual(compare(SCHEMALESS, text, object), {
    ...none,
    added: { "f:a": { "f:b": {} } },
    modified: { "f:a": {} },
  });
  assert.deepEqual(compare(SCHEMALESS, { a: null }, object), {
    ...none,
    added: { "f:a": { "f:b": {} } },
  });
});
