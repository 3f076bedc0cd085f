import assert from "node:assert/strict";
import { test } from "node:test";
import { LineInput } from "./line-input.ts";

test("what is typed ahead appears when a program reads it, and not in the output of one that doesn't", async () => {
  let shown = "";
  const input = new LineInput(
    (text) => (shown += text),
    () => {},
  );
  for (const key of ["next", "\r"]) input.take(key);
  assert.equal(shown, "");
  assert.equal((await input.next()).value, "next\n");
  assert.equal(shown, "next\r\n");
  input.take("more");
  assert.equal(shown, "next\r\nmore");
  assert.equal(input.rest(), "more");
});
