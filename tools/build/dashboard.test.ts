import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";

const { fill } = createRequire(import.meta.url)("../../tools/build-page.mjs");

test("a text that is put into a page stays as it is, also if it contains the word for another text", () => {
  assert.equal(fill("<p>PROGRAM</p><p>LABS</p>", { PROGRAM: "x+LABS/$&", LABS: "y" }), "<p>x+LABS/$&</p><p>y</p>");
  assert.equal(fill("HASH-OF-STYLE STYLE RECORDING", { STYLE: "a", "HASH-OF-STYLE": "b" }), "b a RECORDING");
});

test("a text for which the page has no place is an error", () => {
  assert.throws(() => fill("<p>PROGRAM</p>", { LABS: "y" }), /no place for LABS/);
});
