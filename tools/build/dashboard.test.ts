import assert from "node:assert/strict";
import { test } from "node:test";
import { fillTemplate } from "./dashboard.ts";

test("an inserted value is not expanded again, even if it contains another placeholder", () => {
  assert.equal(
    fillTemplate("<p>PROGRAM</p><p>LABS</p>", { PROGRAM: "x+LABS/$&", LABS: "y" }),
    "<p>x+LABS/$&</p><p>y</p>",
  );
  assert.equal(
    fillTemplate("HASH-OF-STYLE STYLE RECORDING", { STYLE: "a", "HASH-OF-STYLE": "b" }),
    "b a RECORDING",
  );
});

test("a value without a placeholder is an error", () => {
  assert.throws(() => fillTemplate("<p>PROGRAM</p>", { LABS: "y" }), /no placeholder LABS/);
});
