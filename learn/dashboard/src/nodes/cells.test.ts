import assert from "node:assert/strict";
import { test } from "node:test";
import { buildCells } from "./cells.ts";

const drawn = (last: number, committed: number, end: number) =>
  buildCells({ last, committed }, end, 5)
    .map(({ state }) => ({ missing: ".", written: "o", committed: "x" })[state])
    .join("");

test("a log shows what is committed, only written, and missing", () => {
  assert.equal(drawn(10, 10, 10), "xxxxx");
  assert.equal(drawn(10, 8, 10), "xxxoo");
  assert.equal(drawn(8, 7, 10), "xxo..");
  assert.equal(drawn(2, 1, 3), "xo.");
  assert.equal(drawn(0, 0, 0), "");
});
