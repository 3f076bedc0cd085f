import assert from "node:assert/strict";
import { test } from "node:test";
import { readYaml } from "@flotilla/api/decode/yaml-text.ts";
import { yamlText } from "./yaml.ts";

test("a small response has quotes only where they are needed", () => {
  assert.equal(yamlText({ b: ["yes", "x"], a: 1 }), 'a: 1\nb:\n- "yes"\n- x\n');
});

test("a large response reads back the same", () => {
  let deep: unknown = [1, { a: "b" }];
  for (let level = 0; level < 30; level++) deep = { a: [deep] };
  const strings = ["yes", "010", "a: b\n", "\x85\u2028\x7f", ""];
  const object = {
    large: "x".repeat(300_000),
    strings,
    deep,
    ["k".repeat(2_000)]: { "<<": [[], {}, [[null, 2n ** 62n]]] },
  };
  assert.deepEqual(readYaml(yamlText(object), true), { tree: object, duplicates: [] });
});
