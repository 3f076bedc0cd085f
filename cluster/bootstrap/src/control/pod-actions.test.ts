import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Pods } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { LifecycleAction } from "@flotilla/rpc/control";
import { FakeClock, until } from "@flotilla/testing";
import type { Hosts } from "./hosts.ts";
import { actOnPod, signalContainers } from "./pod-actions.ts";

const ID = "5f1c0c3e9b7d4a2f8e6d0b1a3c5e7f90";

test("signals a pod's containers on its host, and kills those that outlast the grace period", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const running = { state: { running: {} }, containerID: `containerd://${ID}` };
  const status = { containerStatuses: [running, { state: { waiting: {} }, containerID: "containerd://old" }] };
  api.seed(Pods, { metadata: { name: "web", namespace: "default" }, spec: { nodeName: "madrid", containers: [] }, status } as never);
  const sent: string[][] = [];
  const run = async (host: string, command: readonly string[]) => {
    sent.push([host, ...command.slice(4)]);
    return "12\n13\n";
  };
  const output = await actOnPod({ clock, log: silentLogger }, api, { run } as unknown as Hosts, "pod/default/web", LifecycleAction.RESTART);
  assert.equal(output, "restarted pod/default/web (pid 12, 13)");
  await clock.advanceAsync(5_000);
  assert.deepEqual(sent, [
    ["madrid", "TERM", "-e", ID],
    ["madrid", "KILL", "-e", ID],
  ]);
  await assert.rejects(
    actOnPod({ clock, log: silentLogger }, api, { run } as unknown as Hosts, "pod/default/gone", LifecycleAction.KILL),
    /no container of pod\/default\/gone is running/,
  );
});

const HIERARCHY = ["/sys/fs/cgroup/cpu", "/sys/fs/cgroup"].find((dir) => existsSync(join(dir, "cgroup.procs")));

test("only processes in the cgroup of the container get the signal", {
  skip: process.getuid?.() !== 0 || !HIERARCHY ? "needs root and cgroups" : false,
}, async () => {
  const dir = join(HIERARCHY!, `flotilla-test-${ID}`);
  mkdirSync(dir, { recursive: true });
  const inside = spawn("sleep", ["100"]);
  const outside = spawn("sleep", ["100"]);
  try {
    writeFileSync(join(dir, "cgroup.procs"), `${inside.pid}`);
    const [program, ...args] = signalContainers("KILL", [ID]);
    const exited = once(inside, "exit");
    assert.equal(execFileSync(program!, args, { encoding: "utf8" }).trim(), `${inside.pid}`);
    await exited;
    assert.equal(outside.exitCode ?? outside.signalCode, null);
  } finally {
    for (const child of [inside, outside]) child.kill("SIGKILL");
    await until(() => rmdirSync(dir));
  }
});
