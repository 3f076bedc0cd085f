import assert from "node:assert/strict";
import { test } from "node:test";
import { CountTimes } from "./cached-reads.ts";

test("a read's staleness counts from the first change that it misses", () => {
  const times = new CountTimes();
  for (const atMs of [0, 100, 200]) times.add(atMs);
  assert.equal(times.getAgeMs(2, 250), 0);
  assert.equal(times.getAgeMs(1, 250), 50);
  assert.equal(times.getAgeMs(0, 250), 150);
  assert.equal(times.getAgeMs(-1, 250), 250, "the object itself is missing");
});
