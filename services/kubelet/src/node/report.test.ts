import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import type { Runtime } from "../cri/runtime.ts";
import type { NodeNetwork } from "./network.ts";
import { createNodeReport } from "./report.ts";
import { RuntimeWatch } from "./runtime-watch.ts";

test("a runtime that never lists its images doesn't keep the node from reporting it", async (t) => {
  const clock = new FakeClock();
  const listImages = t.mock.fn(() => new Promise<never>(() => {}));
  const runtime = { listImages } as Partial<Runtime> as Runtime;
  const watch = new RuntimeWatch({ clock, log: silentLogger, runtime });
  const network = { problem: () => undefined } as Partial<NodeNetwork> as NodeNetwork;
  const report = createNodeReport({ clock, runtime, network, watch }, () => ({}) as never);

  const first = report();
  await clock.advanceAsync(20_000);
  assert.deepEqual((await first).problems, ["container runtime is down"]);
  assert.deepEqual((await report()).problems, ["container runtime is down"]);
  assert.equal(listImages.mock.callCount(), 1);
});
