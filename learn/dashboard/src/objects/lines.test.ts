import assert from "node:assert/strict";
import { test } from "node:test";
import { getPosition, indentationAfter } from "./lines.ts";

test("a new line keeps the indentation, and increases it after a key without a value", () => {
  assert.equal(indentationAfter("kind: Pod"), "");
  assert.equal(indentationAfter("metadata:\n  name: a"), "  ");
  assert.equal(indentationAfter("spec:\n  containers:"), "    ");
});

test("getPosition locates an error by line and column", () => {
  const text = "kind: Pod\n  name: a\n";
  assert.equal(
    text.slice(getPosition("Nested mappings are not allowed at line 2, column 3", text)),
    "name: a\n",
  );
  assert.equal(getPosition("spec.replicas: Invalid value", text), undefined);
});
