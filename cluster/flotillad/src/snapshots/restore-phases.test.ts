// The order of a restore's steps, on fake nodes. restore.test.ts has the tests with real snapshots.
// Requires: linux
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { buildSpec, type ClusterSpec, clusterLayout, type NodeSpec } from "@flotilla/cluster-spec";
import { Steps } from "@flotilla/control";
import { FakeClock } from "@flotilla/testing";
import type { Cluster } from "../cluster/index.ts";
import type { ClusterState, PendingOperation } from "../config/index.ts";
import { Gate } from "../gate/index.ts";
import type { SnapshotDeps } from "./deps.ts";
import { Restore } from "./restore.ts";
import { snapshotPaths } from "./store.ts";

const LIVE_REVISION = 5e10;
const { signal } = new AbortController();
const clock = new FakeClock();
const steps = new Steps(clock, () => {});

const createSpec = (workers: number) =>
  buildSpec({ name: "a", runtime: "process", controlPlanes: 1, workers });

/** The cluster lists what is done to it in `events`. An event that is in `failures` fails once. */
function setUp(t: TestContext, { workers = 0, savedWorkers = 0 } = {}) {
  const layout = clusterLayout(mkdtempSync(join(tmpdir(), "flotilla-restore-")));
  t.after(() => rmSync(layout.state, { recursive: true }));
  mkdirSync(layout.run, { recursive: true });
  const install = { node: process.execPath, dist: layout.state, path: "" };

  const events: string[] = [];
  const failures = new Set<string>();
  const record = (event: string) => {
    events.push(event);
    if (failures.delete(event)) throw new Error(`${event} failed`);
  };

  const state: ClusterState = {
    spec: createSpec(workers),
    status: {},
    desired: "stopped",
    down: ["cp1"],
    forwards: [],
  };
  const fakeNode = (node: NodeSpec) => ({
    name: node.name,
    context: { layout, install, spec: state.spec, node },
    power: async () => record(`power off ${node.name}`),
    stream: async () => record(`stage ${node.name}`),
    replaceFiles: async ({ onlyDelete }: { onlyDelete: boolean }) =>
      record(`${onlyDelete ? "erase" : "replace"} ${node.name}`),
  });
  const cluster = {
    state,
    get spec() {
      return state.spec;
    },
    hollow: { stop: async () => record("stop hollow nodes") },
    all: () => state.spec.nodes.map(fakeNode),
    provision: async () => {},
    remove: async (name: string) => record(`remove ${name}`),
    change: (spec: ClusterSpec) => Object.assign(state, { spec }),
    commit(pending: PendingOperation, _permit: unknown, changes: Partial<ClusterState>) {
      record("commit");
      Object.assign(state, changes, { pending });
    },
    clearPending() {
      record("mark finished");
      state.pending = undefined;
    },
  } as unknown as Cluster;

  const images = { registered: [], pulled: [], docker: {} };
  const deps = {
    clock,
    layout,
    install,
    driver: { capabilities: { managesNodes: true, sharesFileSystem: true, usesHostNetwork: true } },
    store: {
      get: () => ({
        name: "base",
        sizeBytes: 0,
        spec: createSpec(savedWorkers),
        status: {},
        down: [],
        images,
      }),
      keys: () => [],
      paths: () => snapshotPaths(layout.snapshots),
      verify: async () => record("verify"),
    },
    etcdClient: async () => ({ call: async () => ({ header: { revision: LIVE_REVISION } }) }),
    writeMember: async () => record("stage etcd"),
  } as unknown as SnapshotDeps;

  const open = () => Restore.open(deps, cluster, { name: "base", steps });
  const commit = async () => {
    const restore = await open();
    await restore.stage(steps, signal);
    const gate = new Gate(
      { discard: true },
      { save: () => assert.fail(), onSaved() {}, update: () => assert.fail() },
    );
    await restore.commit(await gate.pass([{ kind: "cluster" }], { signal }));
    return restore;
  };
  return { layout, state, events, failures, open, commit };
}

test("a restore replaces files only after its commit, when all nodes are off", async (t) => {
  const { state, events, commit } = setUp(t, { workers: 1, savedWorkers: 1 });
  const restore = await commit();
  assert.deepEqual(events.splice(0), [
    "verify",
    "stage cp1",
    "stage worker1",
    "stage etcd",
    "power off cp1",
    "power off worker1",
    "commit",
  ]);

  await restore.finish(steps);
  assert.deepEqual(events, [
    "stop hollow nodes",
    "power off cp1",
    "power off worker1",
    "replace cp1",
    "replace worker1",
    "mark finished",
  ]);
  assert.deepEqual([state.desired, state.down], ["running", []]);
});

test("etcd's revision rises with each restore", async (t) => {
  const { state, commit } = setUp(t);
  await commit();
  const first = state.restoredRevision ?? 0;
  assert.ok(first > LIVE_REVISION, "it is above the running etcd's");

  await commit();
  assert.ok((state.restoredRevision ?? 0) > first, "it is above that of the previous restore");
});

for (const step of ["verify", "stage cp1", "stage etcd", "commit"]) {
  test(`a restore that fails to ${step} changes nothing`, async (t) => {
    const { layout, state, events, failures, commit } = setUp(t);
    failures.add(step);

    await assert.rejects(commit(), { message: `${step} failed` });
    assert.deepEqual([state.desired, state.pending, events.at(-1)], ["stopped", undefined, step]);
    assert.deepEqual(readdirSync(layout.run), [], "no copy of etcd's keys remains");
  });
}

for (const flotillad of ["same", "next"]) {
  test(`the ${flotillad} flotillad finishes an interrupted restore from a new copy`, async (t) => {
    const { state, events, failures, open, commit } = setUp(t);
    const interrupted = await commit();
    failures.add("replace cp1");
    await assert.rejects(interrupted.finish(steps), /replace cp1 failed/);
    assert.deepEqual(state.pending, { kind: "restore", snapshot: "base" });

    const restore = flotillad === "same" ? interrupted : await open();
    events.length = 0;
    await restore.finish(steps);
    assert.deepEqual(events, [
      "stop hollow nodes",
      "power off cp1",
      "erase cp1",
      "stage cp1",
      "stage etcd",
      "replace cp1",
      "mark finished",
    ]);
  });
}

test("a restore removes newer nodes, and brings back removed ones", async (t) => {
  const listWorkerEvents = async ({ events, commit }: ReturnType<typeof setUp>) => {
    const restore = await commit();
    await restore.finish(steps);
    return events.filter((event) => event.endsWith("worker1"));
  };

  assert.deepEqual(await listWorkerEvents(setUp(t, { workers: 1 })), [
    "power off worker1",
    "power off worker1",
    "remove worker1",
  ]);
  assert.deepEqual(await listWorkerEvents(setUp(t, { savedWorkers: 1 })), [
    "erase worker1",
    "stage worker1",
    "replace worker1",
  ]);
});
