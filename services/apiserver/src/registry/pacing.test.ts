import assert from "node:assert/strict";
import { test } from "node:test";
import { pacer } from "../request/pacer.ts";
import { apiFixture } from "./testing/api.ts";

/** Returns whether a dry run yielded to the event loop before its response. */
async function yields(stepMs: number): Promise<boolean> {
  const { clock, request: send } = apiFixture();
  let nowMs = 0;
  clock.monotonic = () => (nowMs += stepMs);
  let hasYielded = false;
  const turn = setImmediate(() => (hasYielded = true));
  const created = await send("POST", "/api/v1/namespaces/ns/configmaps?dryRun=All", {
    metadata: { name: "a" },
  });
  clearImmediate(turn);
  assert.equal(created.metadata.name, "a");
  return hasYielded;
}

test("a slow write yields to other requests between its steps, and a fast one doesn't", async () => {
  assert.equal(await yields(100), true);
  assert.equal(await yields(0), false);
});

test("a write in a simulation never waits for the real event loop", () => {
  let nowMs = 0;
  assert.equal(pacer({ isSimulated: true, monotonic: () => (nowMs += 100) })(), undefined);
});
