import assert from "node:assert/strict";
import { test } from "node:test";
import { findTellingLine } from "./exit-logs.ts";

test("the telling line is the last error above a stack trace, or else the last line", () => {
  const trace = "starting\nError: connect ECONNREFUSED\n    at onError (db.js:1)\n\nNode.js v24\n";
  assert.equal(findTellingLine(trace), "Error: connect ECONNREFUSED");
  assert.equal(findTellingLine("starting\nbye\n"), "bye");
  assert.equal(findTellingLine(""), undefined);
});

test("passwords are masked", () => {
  assert.equal(
    findTellingLine("can't open postgres://shop:s3cret@db/shop with password=s3cret twice"),
    "can't open postgres://shop:***@db/shop with password=*** twice",
  );
});
