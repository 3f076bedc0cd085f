import assert from "node:assert/strict";
import { test } from "node:test";
import { trackChanges } from "./changes.ts";

const describe = (...samples: [startMs: number, endMs: number, error?: string][]) =>
  samples
    .map(([startMs, endMs, error]) => ({ startMs, endMs, error }))
    .map(trackChanges())
    .filter(Boolean);

test("each outage is announced once", () => {
  assert.deepEqual(
    describe([0, 1], [1, 2, "refused"], [2, 3, "reset"], [3, 4], [4, 5], [5, 6, "reset"]),
    ["refused", "works again", "reset"],
  );
});

test("a request that times out after the recovery isn't a new outage", () => {
  assert.deepEqual(describe([0, 1], [3, 4, "refused"], [5, 6], [2, 50, "timeout"], [50, 51]), [
    "refused",
    "works again",
  ]);
});

test("a request that hangs while others succeed is announced", () => {
  assert.deepEqual(describe([1, 2], [0, 50, "timeout"]), ["timeout"]);
});

test("a late response to a request from before the outage doesn't end it", () => {
  assert.deepEqual(describe([1, 2, "refused"], [0, 3], [3, 4, "refused"]), ["refused"]);
});
