import assert from "node:assert/strict";
import { test } from "node:test";
import { findTellingLine } from "./exit-logs.ts";

const quote = (log: string) =>
  findTellingLine(log, (text) => text.replace("in-a-secret", "[redacted]"));

test("the telling line is the last error above a stack trace, or else the last line", () => {
  const trace = "starting\nError: connect ECONNREFUSED\n    at onError (db.js:1)\n\nNode.js v24\n";
  assert.equal(quote(trace), "Error: connect ECONNREFUSED");
  assert.equal(quote("starting\nbye\n"), "bye");
  assert.equal(quote(""), undefined);
});

test("credentials are masked", () => {
  assert.equal(
    quote("can't open postgres://shop:s3cret@db/shop"),
    "can't open postgres://shop:***@db/shop",
  );
  const lines = [
    "redis://:s3cret@db",
    "shop:s3cret@tcp(db:3306)",
    "SECRET_KEY=s3cret",
    "Bearer s3cret",
    "Pwd=s3cret;",
    "in-a-secret",
  ];
  for (const line of lines) assert.doesNotMatch(quote(line) ?? "", /s3cret|in-a-secret/);
});
