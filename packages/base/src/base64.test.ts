import assert from "node:assert/strict";
import { test } from "node:test";
import { fromBase64, toBase64 } from "./base64.ts";

test("base64 agrees with Node's Buffer, even for inputs above the function argument limit", () => {
  for (const length of [0, 1, 2, 3, 200_000]) {
    const bytes = Uint8Array.from({ length }, (_, at) => 255 - (at % 256));
    assert.equal(toBase64(bytes), Buffer.from(bytes).toString("base64"));
    assert.deepEqual(fromBase64(toBase64(bytes)), bytes);
  }
  assert.throws(() => fromBase64("not base64!"), { name: "InvalidCharacterError" });
});
