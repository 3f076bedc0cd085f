import assert from "node:assert/strict";
import { test } from "node:test";
import * as cri from "@flotilla/rpc/cri";
import { FakeClock } from "@flotilla/testing";
import { withOomKillDetection } from "./oom-kill-detection.ts";
import type { Runtime } from "./runtime.ts";

/** A runtime that reports an OOM kill only 200 ms after the container's exit. */
function lateRuntime(exitCode = 137) {
  const clock = new FakeClock();
  const endedMs = clock.now();
  let requested = 0;
  const containerStatus = async (id: string) => {
    requested++;
    return cri.ContainerStatus.create({
      id,
      state: cri.ContainerState.CONTAINER_EXITED,
      exitCode,
      reason: clock.now() - endedMs >= 200 ? "OOMKilled" : "Error",
      finishedAt: `${endedMs}000000`,
    });
  };
  const runtime = withOomKillDetection(
    { containerStatus, stopContainer: async () => {} } as unknown as Runtime,
    clock,
  );
  return { runtime, clock, requested: () => requested };
}

test("a killed container's status waits for a late OOM event", async () => {
  const { runtime, clock } = lateRuntime();
  const status = runtime.containerStatus("c");
  await new Promise(setImmediate);
  clock.advance(300);
  assert.equal((await status).reason, "OOMKilled");
});

test("there is no wait for containers that the kubelet stopped or that exited on their own", async () => {
  const { runtime, requested } = lateRuntime();
  await runtime.stopContainer("c", 0);
  assert.deepEqual([(await runtime.containerStatus("c")).reason, requested()], ["Error", 1]);
  const failed = lateRuntime(1);
  assert.deepEqual(
    [(await failed.runtime.containerStatus("c")).reason, failed.requested()],
    ["Error", 1],
  );
});
