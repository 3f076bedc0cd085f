import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { StatusResponse, VersionResponse } from "@flotilla/rpc/cri";
import { FakeClock } from "@flotilla/testing";
import type { Runtime } from "../cri/runtime.ts";
import { RuntimeWatch } from "./runtime-watch.ts";

test("a runtime that hangs is down after 30 seconds, and ready again once it responds", async (t) => {
  const clock = new FakeClock();
  const response = Promise.withResolvers<StatusResponse>();
  let status = Promise.resolve(StatusResponse.create());
  const runtime: Partial<Runtime> = {
    version: async () => VersionResponse.create({ runtimeVersion: "1" }),
    status: () => status,
  };
  const watch = new RuntimeWatch({ clock, log: silentLogger, runtime: runtime as Runtime });
  await watch.prime();

  status = response.promise;
  const stop = new AbortController();
  t.after(() => stop.abort());
  let changes = 0;
  void watch.run(() => changes++, stop.signal);

  await clock.advanceAsync(29_000);
  assert.deepEqual(watch.state.problems, []);
  await clock.advanceAsync(1000);
  assert.deepEqual([watch.state.problems, changes], [["container runtime is down"], 1]);

  response.resolve(StatusResponse.create());
  await clock.advanceAsync(1);
  assert.deepEqual([watch.state.problems, changes], [[], 2]);
});
