import assert from "node:assert/strict";
import { test } from "node:test";
import type { Logger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { retryUntilSuccess } from "./retry.ts";

test("a failed bootstrap step is retried until it succeeds or the server stops", async () => {
  const clock = new FakeClock();
  const deps = { clock, log: { warn() {} } as unknown as Logger };
  let left = 3;
  const attempt = async () => {
    if (left-- > 0) throw new Error("the connection was closed");
  };
  const done = retryUntilSuccess(deps, new AbortController().signal, attempt);
  for (let turn = 0; turn < 3; turn++) await clock.advanceAsync(1_000);
  await done;
  assert.equal(left, -1);
  left = 1;
  await assert.rejects(
    retryUntilSuccess(deps, AbortSignal.abort(), attempt),
    /the connection was closed/,
  );
});
