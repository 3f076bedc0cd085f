import assert from "node:assert/strict";
import { test } from "node:test";
import { checkProgramSize } from "./regex.ts";

const LARGE = "a{1000}".repeat(40);
const TEXT = "a".repeat(40);

for (const [disguise, pattern] of Object.entries({
  "a quoted bracket": String.raw`\Q[\E${LARGE}`,
  "quoted text": String.raw`(\Q)(${TEXT})(\E){1000}`,
  "an empty quotation": String.raw`(${TEXT})\Q\E{1000}`,
  "a bracket after a named class": `[[:alpha:][]${LARGE}`,
  "a range that ends like a named class": `[!-[:alpha:]${LARGE}`,
  flags: `(${TEXT}){2}(?s){500}`,
  "empty groups": `(${"()".repeat(40)}){1000}`,
  "braces that are no repetition": `(${"{01}".repeat(10)}){1000}`,
})) {
  test(`a large program can't hide behind ${disguise}`, () => {
    assert.throws(() => checkProgramSize(pattern), /expression too large/);
  });
}

test("braces in quoted text, classes and escapes repeat nothing", () => {
  assert.equal(checkProgramSize(String.raw`\Qa{1000}\E[[:alpha:]{1000}]\x{1000}`), 9);
});
