import assert from "node:assert/strict";
import { test } from "node:test";
import { yamlText } from "./yaml.ts";

test("texts that would be read as something else are quoted, and members are sorted", () => {
  const object = { b: "true", a: ["1", 1, "x: y"], text: "two\nlines\n", empty: {} };
  assert.equal(yamlText(object), 'a:\n- "1"\n- 1\n- \'x: y\'\nb: "true"\nempty: {}\ntext: |\n  two\n  lines\n');
});
