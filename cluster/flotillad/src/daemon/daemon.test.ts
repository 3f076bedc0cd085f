// Requires: linux
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { seededRandom, silentLogger, untilAborted } from "@flotilla/base";
import { buildSpec, clusterLayout } from "@flotilla/cluster-spec";
import { Steps } from "@flotilla/control";
import { DataLossError } from "@flotilla/control/errors.ts";
import { NodeAgentService } from "@flotilla/rpc/node";
import { FakeClock } from "@flotilla/testing";
import type { Cluster, LaunchOptions } from "../cluster/index.ts";
import { type ClusterState, type PendingOperation, writeState } from "../config/index.ts";
import { DamagedFileError } from "../errors.ts";
import type { ClusterFaults } from "../faults/index.ts";
import type { Permit } from "../gate/index.ts";
import { Restore, SnapshotStore } from "../snapshots/index.ts";
import type { DaemonDeps } from "./context.ts";
import { Daemon } from "./daemon.ts";

const request = { patch: JSON.stringify({ name: "a" }) };
const spec = buildSpec({ name: "a", runtime: "process", controlPlanes: 1, workers: 0 });
const { signal: canceled } = new AbortController();

const BRING_UP = [
  "save running",
  "start watchdog",
  "launch",
  "start services",
  "open ports",
  "wait until ready",
  "start hollow nodes",
];
const RESTORING = { kind: "restore", snapshot: "base" } as const;
const STOP_FAULTS = ["stop chaos controller", "heal faults"];
const STOP = [...STOP_FAULTS, "save stopped", "stop watchdog", "stop nodes", "exit"];

/**
 * Returns a daemon on a fake host, which lists what is done to it in `events`. An event that is in
 * `failures` fails once.
 * @param saved what an earlier flotillad has left in cluster.json
 */
function setUp(t: TestContext, saved?: Partial<ClusterState>) {
  const layout = clusterLayout(mkdtempSync(join(tmpdir(), "flotilla-daemon-")));
  t.after(() => rmSync(layout.state, { recursive: true }));
  if (saved) {
    writeState(layout.clusterFile, {
      spec,
      status: {},
      desired: "running",
      down: [],
      forwards: [],
      ...saved,
    });
  }

  const events: string[] = [];
  const failures = new Map<string, Error>();
  const record = async (...words: string[]) => {
    const event = words.join(" ");
    const failure = failures.get(event);
    events.push(event);
    if (failures.delete(event)) throw failure;
  };
  const fakeProcess = (name: string) => ({
    start: () => record("start", name),
    stop: () => record("stop", name),
  });

  const node = {
    name: "cp1",
    start: () => record("power on"),
    powerOff: () => record("power off"),
    startServices: () => record("start services").then(() => []),
    async stream(method: unknown, _request: unknown, released: AbortSignal, onReply: () => void) {
      if (method !== NodeAgentService.freeze) return record("discard staged files");
      await record("freeze");
      released.addEventListener("abort", () => events.push("thaw"));
      onReply();
      await untilAborted(released);
    },
  };
  const fakeCluster = (state: ClusterState) => ({
    state,
    spec: state.spec,
    status: state.status,
    layout,
    isPrepared: true,
    hollow: { ...fakeProcess("hollow nodes"), has: () => false, list: () => [] },
    all: () => [node],
    node: () => node,
    requireNode: () => node,
    commit(pending: PendingOperation) {
      events.push("commit");
      state.pending = pending;
    },
    clearPending() {
      state.pending = undefined;
    },
    remove(name: string, permit: Permit) {
      permit.require({ kind: "node", node: name });
      return record("erase", name);
    },
    apiClient: () => undefined,
    save: () => record("save", state.desired),
    setDown: (name: string, isDown: boolean) => record("mark", name, isDown ? "down" : "up"),
    launch: ({ restoreManifestsOn = [] }: LaunchOptions) => record("launch", ...restoreManifestsOn),
    openPorts: () => record("open ports"),
    stop: () => record("stop nodes"),
  });
  const activeFaults: string[] = [];
  const faults = {
    controller: fakeProcess("chaos controller"),
    leases: { healAll: () => record("heal faults"), list: async () => activeFaults },
    healOrphans: () => record("heal orphans"),
  };
  const host: NonNullable<ConstructorParameters<typeof Daemon>[2]> = {
    createCluster: (_layout, state) => fakeCluster(state) as unknown as Cluster,
    createFaults: () => faults as unknown as ClusterFaults,
    createSpec: () => record("create spec").then(() => ({ spec, status: {} })),
    updateSpec: () => record("update spec").then(() => []),
    warnAboutHost: () => record("check host"),
    async waitUntilReady(_cluster, _deps, { removeNodes }) {
      await removeNodes?.();
      await record("wait until ready");
    },
    waitForNode: () => record("wait for node"),
    waitForPods: () => record("wait for pods"),
  };

  t.mock.method(Restore, "open", async (_deps: unknown, { state }: Cluster) => {
    await record("verify");
    return {
      snapshot: { name: "base", down: [] },
      keys: [],
      stage: () => record("stage"),
      listReplacedImages: () => [],
      listEmptyDirWarnings: () => [],
      async verifyObjects() {},
      async commit(permit: Permit) {
        permit.require({ kind: "cluster" });
        await record("commit");
        state.pending = RESTORING;
      },
      async finish() {
        await record("replace data");
        state.pending = undefined;
      },
    };
  });
  t.mock.method(SnapshotStore.prototype, "add", () => record("save undo snapshot"));
  t.mock.method(SnapshotStore.prototype, "keys", () => []);
  t.mock.method(SnapshotStore.prototype, "amend", () => record("update undo snapshot"));

  const clock = new FakeClock();
  const deps = {
    clock,
    random: seededRandom(1),
    log: silentLogger,
    driver: { capabilities: { managesNodes: true, sharesFileSystem: true, usesHostNetwork: true } },
    connectDocker: () => undefined,
    watchdog: fakeProcess("watchdog"),
    exit: () => record("exit"),
  } as unknown as DaemonDeps;
  const daemon = new Daemon(layout, deps, host);

  const steps = new Steps(clock, () => {});
  const up = ({ discard = false } = {}) =>
    daemon.up(request, { timeoutMs: 0, discard, steps, canceled });
  const restore = ({ discard = false } = {}) =>
    daemon.restoreSnapshot(
      { name: "base", timeoutMs: 0, discard, inPlace: false, namespace: "" },
      { steps, canceled },
    );
  return { daemon, layout, host, clock, steps, events, failures, activeFaults, up, restore };
}

test("up saves a new cluster before anything runs, and a concurrent up updates it", async (t) => {
  const { events, up } = setUp(t);
  await Promise.all([up(), up()]);
  assert.deepEqual(events, [
    "create spec",
    "save running",
    ...BRING_UP,
    "update spec",
    ...BRING_UP,
  ]);
});

/** Returns a daemon whose next `up` removes worker1. Blank nodes need no API for that. */
function setUpRemoval(t: TestContext) {
  const result = setUp(t, {});
  result.host.updateSpec = async (cluster) => {
    cluster.spec.blank = {};
    cluster.status.memberships = { cp1: "control-plane" };
    return ["worker1"];
  };
  const listRemoval = () =>
    result.events.splice(0).filter((event) => /undo|off|commit|erase/.test(event));
  return { ...result, listRemoval };
}

test("up saves the cluster before it removes a node, unless the user discards it", async (t) => {
  const { up, listRemoval } = setUpRemoval(t);
  await up();
  assert.deepEqual(listRemoval(), [
    "save undo snapshot",
    "power off",
    "update undo snapshot",
    "commit",
    "erase worker1",
  ]);

  await up({ discard: true });
  assert.deepEqual(listRemoval(), ["power off", "commit", "erase worker1"]);
});

test("up removes no node from a cluster that can't be saved", async (t) => {
  const { up, activeFaults, listRemoval } = setUpRemoval(t);
  activeFaults.push("a fault");
  await assert.rejects(up(), {
    name: "DataLossError",
    message: /files of worker1.*faults are active/,
  });
  assert.deepEqual(listRemoval(), []);
});

test("a new flotillad finishes a removal before it starts any node", async (t) => {
  const { daemon, events } = setUp(t, { pending: { kind: "remove-nodes", nodes: ["worker1"] } });
  await daemon.resume();
  assert.deepEqual(events.slice(0, 3), ["start watchdog", "erase worker1", "launch"]);
  assert.equal(daemon.cluster().state.pending, undefined);
});

test("flotillad exits after a failed up only if there is no cluster", async (t) => {
  const { events, failures, up } = setUp(t);
  failures.set("create spec", new Error("invalid flag"));
  await assert.rejects(up(), /invalid flag/);
  assert.deepEqual(events.splice(0), ["create spec", "exit"]);

  failures.set("wait until ready", new Error("timed out"));
  await assert.rejects(up(), /timed out/);
  assert.deepEqual(events, ["create spec", "save running", ...BRING_UP]);
});

test("no cluster is created on top of the nodes of another", (t) => {
  const { daemon, layout, host } = setUp(t);
  mkdirSync(join(layout.state, "nodes"));
  assert.throws(() => new Daemon(layout, daemon.deps, host), DamagedFileError);
});

test("cloning again neither replaces data nor grants access to the host", async (t) => {
  const { daemon, steps, events } = setUp(t, {
    clonedFrom: "/a",
    spec: { ...spec, deniesHostAccess: true },
  });
  const clone = (path: string, allowHostAccess = false) =>
    daemon.up(request, {
      timeoutMs: 0,
      steps,
      canceled,
      source: { path, allowHostAccess, canceled },
    });

  await assert.rejects(clone("/b"), /give the clone another --name/);
  await assert.rejects(clone("/a", true), /without --allow-host-access/);
  await clone("/a");
  assert.deepEqual(events, ["update spec", ...BRING_UP]);
});

test("stop cancels running and queued starts, but not later ones", async (t) => {
  const { daemon, host, steps, events, up } = setUp(t, {});
  let canceledCount = 0;
  host.waitUntilReady = async (_cluster, _deps, { signal }) => {
    await untilAborted(signal);
    canceledCount++;
  };
  void up();
  void up();
  await setImmediate();

  void daemon.stop("", steps);
  await setImmediate();
  assert.deepEqual(events.slice(-STOP.length), STOP);

  void up();
  await setImmediate();
  assert.equal(canceledCount, 2);
});

test("a node's desired state is saved before its power changes", async (t) => {
  const { daemon, steps, events } = setUp(t, {});
  await daemon.stop("cp1", steps);
  assert.deepEqual(events.splice(0), ["mark cp1 down", "power off"]);

  await daemon.start("cp1", 0, steps);
  assert.deepEqual(events, [
    "mark cp1 up",
    "save running",
    "launch cp1",
    "start hollow nodes",
    "power on",
    "start services",
    "wait for node",
  ]);
});

test("start brings back nodes that were stopped, but up doesn't", async (t) => {
  const { daemon, steps, up } = setUp(t, { down: ["cp1"] });
  await up();
  assert.deepEqual(daemon.cluster().state.down, ["cp1"]);

  await daemon.start("", 0, steps);
  assert.deepEqual(daemon.cluster().state.down, []);
});

test("a new flotillad leaves a stopped cluster alone", async (t) => {
  const { daemon, events } = setUp(t, { desired: "stopped" });
  await daemon.resume();
  assert.deepEqual(events, []);
});

test("no snapshot is saved during a fault", async (t) => {
  const { daemon, steps, activeFaults } = setUp(t, {});
  activeFaults.push("a fault");
  const request = { name: "base", skipExternalVolumes: false };
  await assert.rejects(daemon.saveSnapshot(request, steps, canceled), /faults are active/);
});

test("a restore saves the cluster, which runs nothing until the commit, unless the user discards it", async (t) => {
  const { events, restore } = setUp(t, {});
  const before = ["verify", "stage", ...STOP_FAULTS];
  const after = ["start watchdog", "replace data", ...BRING_UP, "wait for pods"];

  await restore();
  assert.deepEqual(events.splice(0), [
    ...before,
    "freeze",
    "save undo snapshot",
    "commit",
    "thaw",
    ...after,
  ]);

  await restore({ discard: true });
  assert.deepEqual(events, [...before, "commit", ...after]);
});

for (const step of ["freeze", "save undo snapshot"]) {
  test(`a restore that fails to ${step} is refused, and the cluster keeps running`, async (t) => {
    const { events, failures, restore } = setUp(t, { chaos: true });
    failures.set(step, new Error("no response"));

    await assert.rejects(restore(), DataLossError);
    assert.ok(!events.includes("commit"));
    assert.deepEqual(events.slice(-2), ["discard staged files", "start chaos controller"]);
  });
}

test("a stopped cluster can't be saved, so a restore needs --discard", async (t) => {
  const { events, restore } = setUp(t, { desired: "stopped" });
  await assert.rejects(restore(), { name: "DataLossError", message: /not running/ });
  assert.ok(!events.includes("commit"));
  await restore({ discard: true });
});

test("a restore may replace an unfinished one, whose cluster can't be saved any more", async (t) => {
  const { events, restore } = setUp(t, { pending: RESTORING });
  await restore();
  assert.deepEqual(events.slice(0, 5), ["verify", "stage", ...STOP_FAULTS, "commit"]);
});

test("a restore that fails before its commit leaves a stopped cluster stopped", async (t) => {
  const { events, failures, restore } = setUp(t, { desired: "stopped" });
  failures.set("stage", new Error("disk full"));

  await assert.rejects(restore(), /disk full. The cluster is unchanged/);
  assert.deepEqual(events, ["verify", "stage", "discard staged files", ...STOP]);
});

test("a restore that fails after its commit is retried until the cluster runs", async (t) => {
  const { clock, events, failures, restore } = setUp(t, {});
  failures.set("replace data", new Error("disk full"));
  failures.set("launch", new Error("disk full"));

  await assert.rejects(restore(), /keeps trying to restore it/);
  await setImmediate();
  clock.advance(60_000);
  await setImmediate();
  assert.deepEqual(
    events.filter((event) => /replace|launch|orphans/.test(event)),
    ["replace data", "replace data", "launch", "launch", "heal orphans"],
  );
});

for (const node of ["", "cp1"]) {
  test(`${node || "the cluster"} doesn't start with half-restored data`, async (t) => {
    const { daemon, steps, events, failures } = setUp(t, { pending: RESTORING });
    failures.set("replace data", new Error("disk full"));

    await assert.rejects(daemon.start(node, 0, steps), /disk full/);
    assert.doesNotMatch(events.join(), /launch|power on/);
    await assert.rejects(daemon.removeSnapshot("base"), /is being restored/);
  });
}
