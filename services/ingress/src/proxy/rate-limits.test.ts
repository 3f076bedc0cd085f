import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { RateLimits } from "./rate-limits.ts";

test("each client may send a burst of requests, and after that as many as the rate allows", () => {
  const clock = new FakeClock();
  const limits = new RateLimits(clock);
  const limit = { perSecond: 2, burst: 10 };
  const passed = (client: string) =>
    Array.from({ length: 30 }, () => limits.allows(limit, "Ingress default/web", client)).filter(
      Boolean,
    ).length;
  assert.deepEqual([passed("10.0.0.1"), passed("10.0.0.2")], [11, 11]);
  clock.advance(3_000);
  assert.equal(passed("10.0.0.1"), 6);
  clock.advance(60_000);
  assert.equal(passed("10.0.0.1"), 11);
  assert.ok(
    Array.from({ length: 30 }, () =>
      limits.allows({ ...limit, exempt: ["10.0.0.0/8"] }, "b", "10.0.0.1"),
    ).every(Boolean),
  );
});
