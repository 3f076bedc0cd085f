import assert from "node:assert/strict";
import { test } from "node:test";
import { indentationAfter, positionOf } from "./lines.ts";

test("a new line is as far in as the last one, and farther below a key without a value", () => {
  assert.equal(indentationAfter("kind: Pod"), "");
  assert.equal(indentationAfter("metadata:\n  name: a"), "  ");
  assert.equal(indentationAfter("spec:\n  containers:"), "    ");
});

test("a mistake is found in the text by its line and column", () => {
  const text = "kind: Pod\n  name: a\n";
  assert.equal(text.slice(positionOf("Nested mappings are not allowed at line 2, column 3", text)), "name: a\n");
  assert.equal(positionOf("spec.replicas: Invalid value", text), undefined);
});
