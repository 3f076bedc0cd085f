import assert from "node:assert/strict";
import { test } from "node:test";
import { createPod } from "../testing/fixtures.ts";
import { findTellingLine, quoteOutputs } from "./exit-logs.ts";

const quote = (log: string) => findTellingLine(log.trimEnd().split("\n"));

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
  ];
  for (const line of lines) assert.doesNotMatch(quote(line) ?? "", /s3cret/);
});

test("an exit is quoted without the values of Secrets", async () => {
  const exit = { container: "web", exitCode: 1, reason: "Error", finishedMs: 5, atMs: 5 };
  const pod = createPod("web-1", { exits: [exit] });
  await quoteOutputs([pod], 0, {
    readLog: async () => "can't log in with in-a-secret\n",
    redact: (text) => text.replace("in-a-secret", "[redacted]"),
  });
  assert.equal(pod.exits[0]?.logLine, "can't log in with [redacted]");
});
