import assert from "node:assert/strict";
import { test } from "node:test";
import { K6Reader } from "./k6.ts";

const formatPoint = (metric: string, atMs: number, value: number, tags: object) =>
  JSON.stringify({
    metric,
    type: "Point",
    data: { time: new Date(atMs).toISOString(), value, tags },
  });
const createReader = () => new K6Reader(5000, (unixMs) => unixMs);

test("a request fails as k6 says, or if it takes too long", () => {
  const read = (durationMs: number, tags: object) =>
    createReader().read(formatPoint("http_req_duration", 60_000, durationMs, tags));

  const ok = { status: "200", expected_response: "true" };
  assert.deepEqual(read(20, ok), { startMs: 59_980, endMs: 60_000, error: undefined });
  assert.equal(
    read(20, { status: "404", expected_response: "true", error_code: "1404" })?.error,
    undefined,
  );
  assert.equal(read(20, { status: "502", expected_response: "false" })?.error, "HTTP 502");
  assert.equal(
    read(0, { status: "0", error: "dial: connection refused" })?.error,
    "dial: connection refused",
  );
  assert.equal(read(6000, ok)?.error, "no response within 5000 ms");
  assert.equal(read(0, { status: "0", error_code: "1211" })?.startMs, 30_000);
});

test("a failed check counts unless its request has failed, and other lines don't", () => {
  const reader = createReader();
  const check = (atMs: number, value: number) =>
    reader.read(formatPoint("checks", atMs, value, { check: "ok" }));
  assert.equal(check(0, 1), undefined);
  assert.equal(check(0, 0)?.error, 'the check "ok" failed');
  reader.read(
    formatPoint("http_req_duration", 1000, 1, { status: "500", expected_response: "false" }),
  );
  assert.equal(check(1001, 0), undefined);

  for (const line of [formatPoint("vus", 0, 1, {}), '{"metric":"checks"', "checks: 100%"]) {
    assert.equal(reader.read(line), undefined);
  }
});
