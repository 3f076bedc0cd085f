import assert from "node:assert/strict";
import { test } from "node:test";
import { serverFixture } from "../registry/testing/fixture.ts";
import { cachedObject } from "../storage/cached.ts";
import { startFlowControl } from "./controller.ts";

test("a flow schema's condition reports whether its priority level exists, and deleted default objects are recreated", async () => {
  const { store, ctx, run, stop } = serverFixture();
  startFlowControl(ctx, stop.signal);
  store.failWrites(2);
  store.seed("flowschemas", {
    metadata: { name: "mine" },
    spec: { priorityLevelConfiguration: { name: "level" } },
  });
  const dangling = () =>
    cachedObject(store, "flowschemas", "", "mine")!.status?.conditions?.map(
      ({ type, status }) => `${type}=${status}`,
    );
  await run(2_000);
  assert.deepEqual(dangling(), ["Dangling=True"]);
  store.seed("prioritylevelconfigurations", { metadata: { name: "level" }, spec: {} });
  await run(1_000);
  assert.deepEqual(dangling(), ["Dangling=False"]);
  store.unseed("prioritylevelconfigurations", "level");
  await run(1_000);
  assert.deepEqual(dangling(), ["Dangling=True"]);
  await run(61_000);
  assert.ok(cachedObject(store, "flowschemas", "", "exempt"));
  stop.abort();
});
