import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { FakeClock } from "@flotilla/testing";
import { nodesReady, retryUnavailable, StartupAbortedError } from "./wait.ts";

test("a request is retried while the API servers or a user's webhook don't respond", async () => {
  const clock = new FakeClock();
  const responses = [
    apiError("ServiceUnavailable", "no response within 10000 ms"),
    apiError("Timeout", "no response"),
    apiError("InternalError", 'Internal error occurred: failed calling webhook "a.example": EOF'),
    "a response",
  ];
  const result = retryUnavailable(clock, 60_000, async () => {
    const next = responses.shift();
    if (typeof next !== "string") throw next;
    return next;
  });
  await clock.advanceAsync(10_000);
  assert.equal(await result, "a response");
});

test("the timeout error includes the last error", async () => {
  const clock = new FakeClock();
  const result = retryUnavailable(clock, 60_000, () =>
    Promise.reject(apiError("ServiceUnavailable", "no response within 10000 ms")),
  );
  const refused = assert.rejects(result, /timed out; last error: no response within 10000 ms/);
  await clock.advanceAsync(61_000);
  await refused;
});

test("a rejected request isn't retried", async () => {
  let calls = 0;
  const refused = async () => {
    calls++;
    throw apiError("Forbidden", "not allowed");
  };
  await assert.rejects(retryUnavailable(new FakeClock(), 60_000, refused), /not allowed/);
  assert.equal(calls, 1);
});

test("waiting for nodes is canceled when the cluster is removed", async () => {
  const clock = new FakeClock();
  let isRemoved = false;
  const client = { list: async () => ({ items: [] }) } as unknown as ApiClient;
  const checkAbort = async () => {
    if (isRemoved) throw new StartupAbortedError();
  };
  const aborted = assert.rejects(
    nodesReady(
      { spec: {}, apiClient: () => client },
      clock,
      ["cp1"],
      120_000,
      () => {},
      checkAbort,
    ),
    StartupAbortedError,
  );
  await clock.advanceAsync(1000);
  isRemoved = true;
  await clock.advanceAsync(1000);
  await aborted;
});
