import assert from "node:assert/strict";
import { test } from "node:test";
import * as cri from "@flotilla/rpc/cri";
import { FakeClock } from "@flotilla/testing";
import { FakeRuntime } from "../testing/fake-runtime.ts";
import { LABEL } from "./labels.ts";
import { PodCache } from "./pod-cache.ts";

test("a container's exit is reported to the pod worker even if a client has just fetched the pod", async () => {
  const clock = new FakeClock();
  const runtime = new FakeRuntime();
  const podCache = new PodCache(runtime as never, clock);
  const labels = { [LABEL.podUid]: "u" };
  const sandbox = await runtime.runPodSandbox(
    cri.PodSandboxConfig.create({ metadata: { name: "web", uid: "u" }, labels }),
    "",
  );
  const id = await runtime.createContainer(
    sandbox,
    cri.ContainerConfig.create({ metadata: { name: "c" }, labels }),
  );
  await runtime.startContainer(id);
  assert.deepEqual(await podCache.relist(), ["u"]);

  runtime.exit(id, 0);
  clock.advance(10);
  assert.equal((await podCache.fetch("u")).containers[0]?.state, "exited");
  clock.advance(10);
  assert.deepEqual(await podCache.relist(), ["u"]);
  clock.advance(10);
  assert.deepEqual(await podCache.relist(), [], "once");
});
