import assert from "node:assert/strict";
import { test } from "node:test";
import { parseAnnotations } from "./annotate.ts";
import { parseLabels } from "./label.ts";

for (const parse of [parseLabels, parseAnnotations]) {
  test(`${parse.name} can remove a key that is named like a member of every object`, () => {
    assert.deepEqual(parse(["constructor-", "toString-"]), {
      set: {},
      remove: ["constructor", "toString"],
    });
  });

  test(`${parse.name} refuses to set and remove the same key`, () => {
    assert.throws(() => parse(["constructor=a", "constructor-"]), /both modify and remove/);
  });
}
