import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { ContainerLists } from "./container-lists.ts";
import { Containers } from "./containers.ts";
import type { DockerContext } from "./context.ts";
import { containerLabels, sandboxLabels } from "./labels.ts";
import { createSandboxFiles } from "./sandbox-files.ts";
import { Sandboxes } from "./sandboxes.ts";

const NODE = { "flotilla.cri.root": "/node1" };
const OTHER_NODE = { "flotilla.cri.root": "/node2" };
const SANDBOX = "5".repeat(64);
const CONFIG = { metadata: {}, labels: {}, createdMs: 0 } as never;
const settled = () => new Promise(setImmediate);

/**
 * A fake daemon whose containers have all exited with code 137. It records the calls that would
 * change them.
 */
function setUp(t: TestContext, kernelLog: string[] = []) {
  const root = mkdtempSync(join(tmpdir(), "docker-containers-"));
  t.after(() => rmSync(root, { recursive: true }));
  const clock = new FakeClock();
  const events = new PassThrough();
  const labels: Record<string, Record<string, string>> = {
    own: containerLabels(NODE, SANDBOX, CONFIG),
    [SANDBOX]: sandboxLabels(NODE, CONFIG),
    users: {},
    otherContainer: containerLabels(OTHER_NODE, SANDBOX, CONFIG),
    otherSandbox: sandboxLabels(OTHER_NODE, CONFIG),
  };

  const daemon = { down: false, changes: [] as string[] };
  const getContainer = (id: string) => {
    const record = (call: string) => async () => void daemon.changes.push(`${call} ${id}`);
    const time = "2020-01-01T00:00:00Z";
    const State = {
      Status: "exited",
      ExitCode: 137,
      OOMKilled: false,
      StartedAt: time,
      FinishedAt: time,
    };
    const inspect = async () => {
      if (daemon.down) throw new Error("connect ECONNREFUSED");
      if (!labels[id]) throw Object.assign(new Error("no such container"), { statusCode: 404 });
      return { Id: id, State, Config: { Labels: labels[id] }, HostConfig: { Memory: 1 << 20 } };
    };
    return { inspect, stop: record("stop"), kill: record("kill"), remove: record("remove") };
  };

  /** Returns the components of a freshly started runtime. */
  const start = () => {
    const docker = { getContainer, getEvents: async () => events } as never;
    const lists = new ContainerLists(docker, clock, NODE);
    // Only these fields are used by the calls under test.
    const context = {
      docker,
      clock,
      lists,
      labels: NODE,
      rootDir: root,
      log: silentLogger,
      readKernelLog: () => kernelLog,
    } as unknown as DockerContext;
    const files = createSandboxFiles(root);
    return {
      lists,
      containers: new Containers(context, files, {} as never, {} as never),
      sandboxes: new Sandboxes(context, files),
    };
  };

  /**
   * Returns the exit reason of this node's container. `duringCall` runs while the runtime waits for
   * late events.
   */
  const reason = async (containers: Containers, duringCall = () => {}) => {
    const response = containers.status("own");
    await settled();
    duringCall();
    await settled();
    clock.advance(1_000);
    return (await response).status!.reason;
  };

  const sendOom = () =>
    void events.write(
      `${JSON.stringify({ Action: "oom", Actor: { ID: "own", Attributes: labels["own"] } })}\n`,
    );
  return { root, daemon, start, reason, sendOom };
}

test("an OOM event that Docker handles after the exit still gives OOMKilled, even after a runtime restart", async (t) => {
  const { start, reason, sendOom } = setUp(t);
  const { lists, containers } = start();
  lists.watch({ happened() {}, lost() {} } as never);
  assert.equal(await reason(containers, sendOom), "OOMKilled");
  assert.equal(await reason(start().containers), "OOMKilled");
});

const oomRecords = (id: string) => [
  `6,701,91,-;oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),cpuset=/,mems_allowed=0,oom_memcg=/a,task_memcg=/a/${id},task=own,pid=7,uid=0\n`,
  `6,703,92,-;Tasks in /a.slice/docker-${id}.scope are going to be killed due to memory.oom.group set\n`,
];

test("an OOM kill that only the kernel has logged gives OOMKilled, even after the record is overwritten", async (t) => {
  for (const record of oomRecords("own")) {
    const kernelLog = [record];
    const { start, reason } = setUp(t, kernelLog);
    assert.equal(await reason(start().containers), "OOMKilled");

    kernelLog.pop();
    assert.equal(await reason(start().containers), "OOMKilled");
  }
});

test("an OOM kill in the kernel's log is reported even if it can't be saved", async (t) => {
  const { root, start, reason } = setUp(t, oomRecords("own"));
  writeFileSync(join(root, "docker"), "not a directory");

  assert.equal(await reason(start().containers), "OOMKilled");
});

test("exit code 137 without an OOM kill in that container is an Error", async (t) => {
  const { start, reason } = setUp(t, oomRecords("another"));
  assert.equal(await reason(start().containers), "Error");
});

test("containers of the user and of other nodes are never stopped or removed", async (t) => {
  const { root, daemon, start } = setUp(t);
  const { containers, sandboxes } = start();
  mkdirSync(join(root, "other"));
  for (const id of ["users", "otherContainer", "otherSandbox", "../other"]) {
    await containers.stop(id, 0);
    await containers.remove(id);
    await sandboxes.stop(id);
    await sandboxes.remove(id);
  }
  assert.deepEqual(daemon.changes, []);
  assert.ok(existsSync(join(root, "other")));
  await containers.remove("own");
  await sandboxes.remove(SANDBOX);
  assert.deepEqual(daemon.changes, ["remove own", `remove ${SANDBOX}`]);
});

test("a daemon that is down doesn't make a container count as stopped or removed", async (t) => {
  const { daemon, start } = setUp(t);
  const { containers, sandboxes } = start();
  daemon.down = true;
  await assert.rejects(containers.remove("own"), /ECONNREFUSED/);
  await assert.rejects(sandboxes.stop(SANDBOX), /ECONNREFUSED/);
});
