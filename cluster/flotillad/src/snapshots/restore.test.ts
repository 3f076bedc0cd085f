// Requires: linux, namespaces
import assert from "node:assert/strict";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { seededRandom, silentLogger, untilAborted } from "@flotilla/base";
import { buildSpec, clusterLayout } from "@flotilla/cluster-spec";
import { Steps } from "@flotilla/control";
import { systemClock } from "@flotilla/process";
import { NodeAgentService } from "@flotilla/rpc/node";
import type { Cluster } from "../cluster/index.ts";
import { verifyManifest, writeManifest } from "./archive/manifest.ts";
import { importSnapshot } from "./clone.ts";
import type { SnapshotDeps } from "./deps.ts";
import { exportSnapshot } from "./export.ts";
import { exportRunningCluster, exportSavedCluster } from "./export-for-temporary.ts";
import { Restore } from "./restore.ts";
import { SnapshotStore } from "./store.ts";
import { saveUndoSnapshot } from "./undo.ts";

const { signal } = new AbortController();
const steps = new Steps(systemClock, () => {});

function scratch(t: TestContext): string {
  const dir = fs.mkdtempSync(join(tmpdir(), "flotilla-restore-"));
  t.after(() => fs.rmSync(dir, { recursive: true }));
  return dir;
}

/**
 * Returns a real store with the snapshot "base", and a fake cluster that lists what is done to it
 * in `events`.
 */
async function setUp(t: TestContext) {
  const dir = scratch(t);
  fs.writeFileSync(
    join(dir, "snapshot-archive.mjs"),
    `import ${JSON.stringify(import.meta.resolve("./archive/main.ts"))};`,
  );
  const install = { node: process.execPath, dist: dir, path: "" };
  const layout = clusterLayout(join(dir, "state"));
  const spec = buildSpec({ name: "a", runtime: "process", controlPlanes: 1, workers: 0 });

  const store = new SnapshotStore(layout.snapshots, install);
  const volume = join(store.paths("base").node("cp1"), "var/lib/volumes/data");
  await store.add("base", async (paths) => {
    fs.mkdirSync(volume, { recursive: true });
    fs.writeFileSync(join(volume, "file"), "precious");
    fs.writeFileSync(paths.keys, "");
    return {
      createdMs: 0,
      spec,
      status: {},
      down: [],
      chaos: false,
      images: { registered: [], pulled: [], docker: {} },
    };
  });

  const events: string[] = [];
  const node = {
    name: "cp1",
    context: { layout, install, spec, node: spec.nodes[0] },
    async stream(
      method: unknown,
      request: { destination?: string },
      released: AbortSignal,
      onReply: () => void,
    ) {
      if (request.destination) fs.mkdirSync(request.destination, { recursive: true });
      if (method !== NodeAgentService.freeze) return void events.push("copy");
      events.push("freeze");
      released.addEventListener("abort", () => events.push("thaw"));
      onReply();
      await untilAborted(released);
    },
  };
  const state = { spec, status: {}, desired: "running", down: [] };
  const cluster = {
    layout,
    spec,
    status: {},
    state,
    all: () => [node],
    leader: async () => "cp1",
  } as unknown as Cluster;
  const etcd = { call: async () => ({ kvs: [] }) };
  const deps = {
    clock: systemClock,
    log: silentLogger,
    layout,
    install,
    store,
    etcdClient: async () => etcd,
  } as unknown as SnapshotDeps;

  return {
    dir,
    deps,
    cluster,
    store,
    volume,
    etcd,
    events,
    open: () => Restore.open(deps, cluster, { name: "base", steps }),
  };
}

test("an undo snapshot is copied from frozen nodes, and never replaces another", async (t) => {
  const { deps, cluster, store, etcd, events } = await setUp(t);
  const save = (isFrozen: boolean) =>
    saveUndoSnapshot(deps, cluster, { undoes: "up", steps, signal, isFrozen });

  const broken = t.mock.method(etcd, "call", () => Promise.reject(new Error("no quorum")));
  await assert.rejects(save(false), /no quorum/);
  assert.deepEqual(events.splice(0), ["freeze", "thaw"]);
  broken.mock.restore();

  t.mock.method(systemClock, "now", () => 0);
  assert.equal(await save(false), "undo-19700101T000000Z");
  assert.deepEqual(events.splice(0), ["freeze", "copy", "thaw"]);

  assert.equal(await save(true), "undo-19700101T000000Z-2");
  assert.deepEqual(events, ["copy"]);
  assert.equal(store.get("undo-19700101T000000Z-2").undoes, "up");
});

test("what is damaged is neither restored, exported nor imported", async (t) => {
  const { dir, deps, volume, events, open } = await setUp(t);
  const path = join(dir, "base.tar.zst");
  await exportSnapshot(deps, "base", path, steps, signal);

  const tar = zstdDecompressSync(fs.readFileSync(path));
  tar.write("P", tar.indexOf("precious"));
  fs.writeFileSync(path, zstdCompressSync(tar));
  const importing = importSnapshot(
    deps,
    { path, allowHostAccess: false, canceled: signal },
    { requested: { patch: {} }, plan: () => assert.fail(), steps },
  );
  await assert.rejects(importing, /is damaged: ".*data\/file" has changed/);

  fs.rmSync(volume, { recursive: true });
  await assert.rejects(open(), /"base" is damaged: ".*volumes\/data" is missing/);
  await assert.rejects(
    exportSnapshot(deps, "base", `${path}.2`, steps, signal),
    /"base" is damaged/,
  );
  assert.deepEqual(events, []);
});

test("snapshots with a damaged snapshot.json don't hide the others, and only the user removes them", async (t) => {
  const { store } = await setUp(t);
  const locate = (name: string) => join(store.paths(name).directory, "snapshot.json");
  const names = ["edited", "empty", "missing"];
  for (const name of names) {
    fs.cpSync(store.paths("base").directory, store.paths(name).directory, { recursive: true });
  }
  fs.writeFileSync(locate("edited"), fs.readFileSync(locate("base"), "utf8").replace("cp1", "cp2"));
  fs.writeFileSync(locate("empty"), "");
  fs.rmSync(locate("missing"));

  await store.removeGarbage();
  const { snapshots, damaged } = store.list();
  assert.deepEqual(
    [snapshots.map(({ name }) => name), damaged.map(({ snapshot }) => snapshot)],
    [["base"], names],
  );

  for (const name of names) await store.remove(name);
  assert.deepEqual(store.list().damaged, []);
});

const DAMAGE: Record<string, [apply: (dir: string) => void, message: string]> = {
  "other data": [(dir) => fs.writeFileSync(`${dir}/file`, "Data"), '"file" has changed'],
  "a hole at the end": [(dir) => fs.truncateSync(`${dir}/file`, 2 ** 36), '"file" has changed'],
  "another mode": [(dir) => fs.chmodSync(`${dir}/file`, 0o700), '"file" has changed'],
  "swapped symlinks": [
    (dir) => fs.renameSync(`${dir}/link2`, `${dir}/link1`),
    '"link1" has changed',
  ],
  "a missing last file": [(dir) => fs.rmSync(`${dir}/link2`), '"link2" is missing'],
  "an additional file": [(dir) => fs.mkdirSync(`${dir}/extra`), '"extra" is not in the manifest'],
  "an empty manifest": [
    (dir) => fs.truncateSync(`${dir}/manifest.jsonl`),
    '"file" is not in the manifest',
  ],
  "a truncated manifest": [
    (dir) => fs.truncateSync(`${dir}/manifest.jsonl`, 9),
    '"manifest.jsonl" has an invalid line',
  ],
  "a missing manifest": [
    (dir) => fs.rmSync(`${dir}/manifest.jsonl`),
    '"manifest.jsonl" is missing',
  ],
};

for (const [title, [apply, damage]] of Object.entries(DAMAGE)) {
  test(`verification finds ${title}`, async (t) => {
    const job = { directory: scratch(t), coversAttributes: true };
    fs.writeFileSync(join(job.directory, "file"), "data");
    for (const name of ["link1", "link2"]) fs.symlinkSync(`/${name}`, join(job.directory, name));
    await writeManifest(job);

    apply(job.directory);
    assert.deepEqual(await verifyManifest(job), { damage });
  });
}

test("an export for a temporary clone leaves no snapshot, and no scratch files if it fails", async (t) => {
  const { deps, cluster, etcd, events } = await setUp(t);
  const dir = scratch(t);
  const listState = () => fs.readdirSync(deps.layout.state, { recursive: true });
  const before = listState();
  const target = { file: join(dir, "export"), steps, canceled: signal };

  const broken = t.mock.method(etcd, "call", () => Promise.reject(new Error("no quorum")));
  await assert.rejects(exportRunningCluster(deps, cluster, target), /no quorum/);
  assert.deepEqual(fs.readdirSync(dir), []);

  broken.mock.restore();
  events.length = 0;
  await exportRunningCluster(deps, cluster, target);
  assert.deepEqual(events, ["freeze", "copy", "thaw"]);
  assert.deepEqual([fs.readdirSync(dir), listState()], [["export"], before]);
});

test("a temporary clone has no more access to the host than its original", async (t) => {
  const { dir, deps, cluster } = await setUp(t);
  Object.assign(cluster.spec, { deniesHostAccess: true });
  const path = join(dir, "export");
  await exportRunningCluster(deps, cluster, { file: path, steps, canceled: signal });

  const plan = async () => ({
    spec: buildSpec({ name: "b", runtime: "process", workers: 0 }),
    status: {},
  });
  const driver = { capabilities: { managesNodes: true } } as SnapshotDeps["driver"];
  const imported = await importSnapshot(
    { ...deps, driver, random: seededRandom(1) },
    { path, allowHostAccess: true, canceled: signal },
    { requested: { patch: {} }, plan, steps },
  );
  assert.equal(imported.spec.deniesHostAccess, true);
});

test("a saved snapshot is exported for a temporary clone without a pause", async (t) => {
  const { dir, deps, cluster, events } = await setUp(t);
  const file = join(dir, "export");

  await exportSavedCluster(deps, cluster, "base", { file, steps, canceled: signal });
  assert.ok(zstdDecompressSync(fs.readFileSync(file)).includes("precious"));
  assert.deepEqual(events, []);
});
