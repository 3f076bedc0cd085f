import assert from "node:assert/strict";
import { test } from "node:test";
import { compareRuns, summarize } from "./compare.ts";

test("an outage that never ends is measured until the last request", () => {
  const write = [
    { endMs: 9000, error: "timeout" },
    { endMs: 0 },
    { endMs: 1000 },
    { endMs: 5000, error: "timeout" },
  ];
  assert.deepEqual(summarize({ write }), {
    figures: { "write: failed, %": 50, "write: outage, s": 8 },
    errors: ["write: timeout"],
  });
});

test("being kinder than upstream is a difference, and so is being harsher", () => {
  const upstream = [8, 8, 12].map((failed) => ({ figures: { failed }, errors: ["500"] }));
  const findDifferences = (failed: number, errors: string[]) =>
    compareRuns(upstream, [{ figures: { failed }, errors }]).flatMap((row) =>
      row.isAlike ? [] : row.name,
    );

  assert.deepEqual(findDifferences(6, ["500"]), []);
  assert.deepEqual(findDifferences(12, ["500"]), []);
  assert.deepEqual(findDifferences(0, []), ["failed", "500"]);
  assert.deepEqual(findDifferences(13, ["500", "503"]), ["failed", "503"]);
});
