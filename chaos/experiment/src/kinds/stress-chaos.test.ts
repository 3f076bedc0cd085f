import assert from "node:assert/strict";
import { test } from "node:test";
import { parseSize } from "./stress-chaos.ts";

test("memory sizes are decimal, binary, or a percentage of the limit", () => {
  assert.deepEqual(parseSize("256MB"), { memoryBytes: 256e6 });
  assert.deepEqual(parseSize("1.5 GiB"), { memoryBytes: 1.5 * 1024 ** 3 });
  assert.deepEqual(parseSize("4096"), { memoryBytes: 4096 });
  assert.deepEqual(parseSize("50%"), { memoryPercent: 50 });
  for (const wrong of ["", "0", "101%", "much", "5 apples"]) {
    assert.equal(parseSize(wrong), undefined, wrong);
  }
});
