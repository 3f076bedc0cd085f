import assert from "node:assert/strict";
import { test } from "node:test";
import { rfc3339, rfc3339Micro } from "./clock.ts";

test("timestamps are formatted as in Kubernetes", () => {
  assert.equal(rfc3339(1_700_000_000_999), "2023-11-14T22:13:20Z");
  assert.equal(rfc3339(1_700_000_001_000), "2023-11-14T22:13:21Z");
  assert.equal(rfc3339Micro(1_700_000_000_123), "2023-11-14T22:13:20.123000Z");
  for (const micros of [1, 456, 999]) {
    assert.equal(
      rfc3339Micro(1_700_000_000_123 + micros / 1000),
      `2023-11-14T22:13:20.123${String(micros).padStart(3, "0")}Z`,
    );
  }
});
