import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { FailedPodsBackoff } from "./failed-pods-backoff.ts";

test("a pod that keeps failing is replaced with growing delays, which are forgotten after half an hour", () => {
  const clock = new FakeClock();
  const replacements = new FailedPodsBackoff(clock, seededRandom(1));
  assert.deepEqual(
    [replacements.begin("set/n1"), replacements.begin("set/n1"), replacements.begin("set/n2")],
    [0, 1000, 0],
  );
  clock.advance(1000);
  assert.deepEqual([replacements.begin("set/n1"), replacements.begin("set/n1")], [0, 2000]);
  clock.advance(30 * 60_000);
  assert.deepEqual([replacements.begin("other/n1"), replacements.size], [0, 1]);
  assert.deepEqual([replacements.begin("set/n1"), replacements.begin("set/n1")], [0, 1000]);
});
