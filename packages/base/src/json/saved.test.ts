import assert from "node:assert/strict";
import { test } from "node:test";
import { parseSavedJson } from "./saved.ts";

test("the fields of an earlier version get their current names, but the user's keys stay", () => {
  const text = '{"pools":[{"startLatency_ms":5,"labels":{"size_bytes":"x"}}],"ttl_s":0,"a":null}';

  assert.deepEqual(parseSavedJson(text), {
    pools: [{ startLatencyMs: 5, labels: { size_bytes: "x" } }],
    ttlSeconds: 0,
    a: null,
  });
});
