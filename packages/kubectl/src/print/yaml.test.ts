import assert from "node:assert/strict";
import { test } from "node:test";
import { yamlText } from "./yaml.ts";

test("strings that would parse as other types are quoted, and keys are sorted", () => {
  const object = { b: "true", a: ["1", 1, "x: y"], text: "two\nlines\n", empty: {} };
  assert.equal(
    yamlText(object),
    'a:\n- "1"\n- 1\n- \'x: y\'\nb: "true"\nempty: {}\ntext: |\n  two\n  lines\n',
  );
});
