// Requires: linux
import assert from "node:assert/strict";
import { test } from "node:test";
import { Pods } from "@flotilla/api";
import type { PodSandboxConfig } from "@flotilla/rpc/cri";
import { eventually } from "@flotilla/testing";
import { FakeRuntime } from "../testing/fake-runtime.ts";
import { makePod, startHarness } from "../testing/harness.ts";

/** A runtime that is so busy that a sandbox takes longer than the kubelet waits for it. */
class SlowRuntime extends FakeRuntime {
  private readonly slow = Promise.withResolvers<void>();
  started = 0;
  finish = () => this.slow.resolve();
  override async runPodSandbox(config: PodSandboxConfig, handler: string): Promise<string> {
    this.started++;
    await this.slow.promise;
    return super.runPodSandbox(config, handler);
  }
}

test("a sandbox that times out isn't created twice, and the pod eventually runs in it", async (t) => {
  const runtime = new SlowRuntime();
  const h = await startHarness({
    runtime,
    config: { starts: { dir: "", count: 4, limitMs: 20 }, podCIDRs: ["10.244.3.0/24"] },
  });
  t.after(() => h.stop());
  await h.api.create(Pods, makePod("web"));
  await eventually("the event", () => h.events("FailedCreatePodSandBox").length > 0);
  assert.match(
    h.events("FailedCreatePodSandBox")[0]!.message!,
    /code = DeadlineExceeded desc = context deadline exceeded$/,
  );
  // The backoff after the first failure is shorter.
  await new Promise((resolve) => setTimeout(resolve, 1_500));
  assert.equal(runtime.started, 1);
  runtime.finish();
  await eventually("Running", () => h.pod("web")?.status?.phase === "Running");
  assert.deepEqual([runtime.started, runtime.sandboxes.size], [1, 1]);
});

test("a pod whose sandbox hangs can be deleted", async (t) => {
  const runtime = new SlowRuntime();
  const h = await startHarness({
    runtime,
    config: { starts: { dir: "", count: 4, limitMs: 20 }, podCIDRs: ["10.244.3.0/24"] },
  });
  t.after(() => h.stop());
  await h.api.create(Pods, makePod("web"));
  await eventually("the event", () => h.events("FailedCreatePodSandBox").length > 0);
  await h.api.delete(Pods, "web", { namespace: "default" });
  await eventually("the pod is gone", () => h.pod("web") === undefined);
});
