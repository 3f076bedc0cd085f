import assert from "node:assert/strict";
import { test } from "node:test";
import { pacer } from "./pacer.ts";
import { apiRig } from "./testing/api.ts";

/** Returns whether the event loop had a turn between the start of a dry run and its response. */
async function givesWay(step_ms: number): Promise<boolean> {
  const { clock, ask } = apiRig();
  let now_ms = 0;
  clock.monotonic = () => (now_ms += step_ms);
  let turned = false;
  const turn = setImmediate(() => (turned = true));
  const created = await ask("POST", "/api/v1/namespaces/ns/configmaps?dryRun=All", { metadata: { name: "a" } });
  clearImmediate(turn);
  assert.equal(created.metadata.name, "a");
  return turned;
}

test("a slow write lets other requests run between its steps, and a quick one doesn't wait", async () => {
  assert.equal(await givesWay(100), true);
  assert.equal(await givesWay(0), false);
});

test("a write in a simulation never waits for the real event loop", () => {
  let now_ms = 0;
  assert.equal(pacer({ isSimulated: true, monotonic: () => (now_ms += 100) })(), undefined);
});
