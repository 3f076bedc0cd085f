import assert from "node:assert/strict";
import { test } from "node:test";
import { connect, createPod, fail } from "../testing/fixtures.ts";
import { matchAttempts } from "./evidence.ts";

test("requests that waited for either of two connection attempts belong to that attempt", () => {
  const attempts = [0, 1000].map((atMs) => connect(createPod("api-1"), atMs));
  const failures = [fail(0, 3000), fail(1000, 3000), fail(2000, 1000), fail(6000, 10)];

  assert.deepEqual(
    matchAttempts(failures, attempts).map(({ failure }) => failure.startMs),
    [0, 1000, 2000],
  );
});
