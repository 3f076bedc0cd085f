import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { FakeClock } from "@flotilla/testing";
import { answered, Interrupted, nodesReady } from "./wait.ts";

test("a request that busy API servers don't answer in time is repeated", async () => {
  const clock = new FakeClock();
  const answers = [apiError("ServiceUnavailable", "no answer within 10000 ms"), apiError("Timeout", "no answer"), "an answer"];
  const result = answered(clock, 60_000, async () => {
    const next = answers.shift();
    if (typeof next !== "string") throw next;
    return next;
  });
  await clock.advanceAsync(10_000);
  assert.equal(await result, "an answer");
});

test("at the deadline, the last error is told", async () => {
  const clock = new FakeClock();
  const result = answered(clock, 60_000, () => Promise.reject(apiError("ServiceUnavailable", "no answer within 10000 ms")));
  const refused = assert.rejects(result, /timed out; last error: no answer within 10000 ms/);
  await clock.advanceAsync(61_000);
  await refused;
});

test("a refusal isn't repeated", async () => {
  let calls = 0;
  const refused = async () => {
    calls++;
    throw apiError("Forbidden", "not allowed");
  };
  await assert.rejects(answered(new FakeClock(), 60_000, refused), /not allowed/);
  assert.equal(calls, 1);
});

test("nobody waits for nodes any longer when the cluster is removed meanwhile", async () => {
  const clock = new FakeClock();
  let isRemoved = false;
  const client = { list: async () => ({ items: [] }) } as unknown as ApiClient;
  const hopeless = async () => {
    if (isRemoved) throw new Interrupted();
  };
  const given = assert.rejects(
    nodesReady(client, clock, ["cp1"], 120_000, () => {}, hopeless),
    Interrupted,
  );
  await clock.advanceAsync(1000);
  isRemoved = true;
  await clock.advanceAsync(1000);
  await given;
});
