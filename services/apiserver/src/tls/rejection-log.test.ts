import assert from "node:assert/strict";
import { test } from "node:test";
import type { Logger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { rejectionLog } from "./rejection-log.ts";

test("each reason for rejecting a certificate is logged at once, and then at most every ten seconds", async () => {
  const clock = new FakeClock();
  const lines: unknown[] = [];
  const rejected = rejectionLog(clock, {
    error: (_: string, fields: unknown) => void lines.push(fields),
  } as Logger);
  for (let i = 0; i < 100; i++) rejected("CERT_HAS_EXPIRED");
  rejected("CERT_NOT_YET_VALID");
  await clock.advance(10_000);
  rejected("CERT_HAS_EXPIRED");
  assert.deepEqual(lines, [
    { error: "CERT_HAS_EXPIRED" },
    { error: "CERT_NOT_YET_VALID" },
    { error: "CERT_HAS_EXPIRED", suppressed: 99 },
  ]);
});
