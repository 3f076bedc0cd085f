// Requires: linux, namespaces
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { untilAborted } from "@flotilla/base";
import { buildSpec, type ClusterSpec, clusterLayout } from "@flotilla/cluster-spec";
import { parseClusterFile } from "@flotilla/cluster-spec/cluster-file.ts";
import { Steps } from "@flotilla/control";
import { createClusterCas } from "@flotilla/pki";
import { systemClock, systemRandom } from "@flotilla/process";
import { STATE_FORMAT } from "@flotilla/process/state-format.ts";
import { stringify } from "yaml";
import type { NodeHandle } from "../nodes/index.ts";
import { prepareNode } from "../nodes/prepare.ts";
import { packArchive } from "./archive/pack.ts";
import { cloneRequest, importSnapshot } from "./clone.ts";
import type { SnapshotDeps } from "./deps.ts";
import { type ExportFile, formatClusterFile, parseExportFile } from "./export-file.ts";
import { generatedFiles } from "./generated-files.ts";
import { etcdDataDirectory } from "./node-files.ts";
import { restoredSpec } from "./restore.ts";
import { whileFrozen } from "./save.ts";
import { SnapshotStore } from "./store.ts";

function scratch(t: TestContext): string {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-snapshots-"));
  t.after(() => rmSync(dir, { recursive: true }));
  return dir;
}

const parseSpec = (file: string, more = {}): ClusterSpec =>
  buildSpec({ name: "a", runtime: "process", ...parseClusterFile(file, "/").document, ...more });
const HEADER = "kind: Cluster\napiVersion: flotilla.dev/v1alpha1\n";

test("a snapshot that failed or was interrupted doesn't exist, and names can't escape their directory", async (t) => {
  const dir = scratch(t);
  const store = new SnapshotStore(dir, { node: process.execPath, dist: dir, path: "" });
  await assert.rejects(
    store.add("failed", () => Promise.reject(new Error("full"))),
    /full/,
  );
  mkdirSync(join(dir, "interrupted"));
  mkdirSync(join(dir, "complete"));
  writeFileSync(join(dir, "complete/snapshot.json"), '{"name": "complete"}');
  assert.throws(
    () => store.get("interrupted"),
    /there is no snapshot "interrupted"; the cluster has complete$/,
  );
  await assert.rejects(store.remove("../complete"), /use up to 63 letters/);
  writeFileSync(join(dir, "exported.tar.zst"), "");
  await store.removeGarbage();
  assert.deepEqual(readdirSync(dir), ["complete", "exported.tar.zst"]);
});

for (const format of [undefined, STATE_FORMAT - 1, STATE_FORMAT + 1]) {
  test(`a snapshot with the format ${format} is refused, and stays until the user removes it`, async (t) => {
    const dir = scratch(t);
    const store = new SnapshotStore(dir, { node: process.execPath, dist: dir, path: "" });
    mkdirSync(join(dir, "old"));
    writeFileSync(join(dir, "old/snapshot.json"), JSON.stringify({ format, name: "old" }));

    const message = /^snapshot "old" was created by another version .* flotilla snapshot rm old$/;
    await assert.rejects(store.verify("old"), { message });
    await store.removeGarbage();
    assert.match(store.list().damaged[0]!.message, message);

    await store.remove("old");
    assert.deepEqual(readdirSync(dir), []);
  });

  test(`an export with the format ${format} is refused before its fields are validated`, () => {
    const json = JSON.stringify({ kind: "Snapshot", format, unknownField: 1 });
    assert.throws(() => parseExportFile(json), /the snapshot was created by another version/);
  });
}

test("an import keeps the snapshots in a state directory that has lost its cluster", async (t) => {
  const dir = scratch(t);
  const layout = clusterLayout(join(dir, "state"));
  const store = new SnapshotStore(layout.snapshots, {
    node: process.execPath,
    dist: dir,
    path: "",
  });

  mkdirSync(store.paths("base").directory, { recursive: true });
  writeFileSync(join(store.paths("base").directory, "snapshot.json"), "{}");
  writeFileSync(
    join(dir, "snapshot-archive.mjs"),
    `import ${JSON.stringify(import.meta.resolve("./archive/main.ts"))};`,
  );

  writeFileSync(join(dir, "keys"), "");
  const exported: ExportFile = {
    apiVersion: "flotilla.dev/v1alpha1",
    kind: "Snapshot",
    format: STATE_FORMAT,
    name: "base",
    createdMs: 0,
    cluster: `${HEADER}nodes: [{role: control-plane}]`,
    chaos: false,
    origin: { nodes: [] },
    images: [],
  };
  const path = join(dir, "base.tar.zst");
  await packArchive({
    output: path,
    description: JSON.stringify(exported),
    keys: join(dir, "keys"),
    trees: [],
  });

  const deps = { layout, store, install: { node: process.execPath, dist: dir } } as SnapshotDeps;
  const source = { path, allowHostAccess: false, canceled: new AbortController().signal };
  const importing = importSnapshot(deps, source, {
    requested: { patch: {} },
    plan: () => assert.fail("planned"),
    steps: new Steps(systemClock, () => {}),
  });

  await assert.rejects(importing, /base is a snapshot of an earlier cluster/);
  assert.deepEqual(readdirSync(layout.snapshots, { recursive: true }), [
    "base",
    "base/snapshot.json",
  ]);
});

/** A node whose agent freezes it until the stream closes, or until `exit` is called. */
function fakeNode(name: string) {
  const exited = Promise.withResolvers<void>();
  const node = {
    name,
    isFrozen: false,
    exit: () => exited.reject(new Error(`${name} has exited`)),
    stream: async (
      _method: unknown,
      _request: unknown,
      signal: AbortSignal,
      onReply?: (reply: unknown) => void,
    ) => {
      node.isFrozen = true;
      signal.addEventListener("abort", () => (node.isFrozen = false));
      onReply?.({});
      await Promise.race([untilAborted(signal), exited.promise]);
    },
  };
  return node as typeof node & Pick<NodeHandle, "stream">;
}

test("nodes are frozen only during the copy, which fails if one of them resumes", async () => {
  const nodes = [fakeNode("a"), fakeNode("b")];
  const frozen = () => nodes.map(({ isFrozen }) => isFrozen);
  const { signal } = new AbortController();
  assert.deepEqual(await whileFrozen(systemClock, nodes, signal, async () => frozen()), [
    true,
    true,
  ]);
  assert.deepEqual(frozen(), [false, false]);
  const copy = (signal: AbortSignal) => {
    nodes[1]?.exit();
    return untilAborted(signal);
  };
  await assert.rejects(whileFrozen(systemClock, nodes, signal, copy), /b has exited/);
  assert.deepEqual(frozen(), [false, false]);
});

test("etcd's data directory follows the volume in an edited manifest", (t) => {
  const root = scratch(t);
  const withManifest = (args: string[], path: string) => {
    const containers = [{ args, volumeMounts: [{ name: "data", mountPath: "/var/lib/etcd" }] }];
    mkdirSync(join(root, "etc/kubernetes/manifests"), { recursive: true });
    writeFileSync(
      join(root, "etc/kubernetes/manifests/etcd.yaml"),
      stringify({ spec: { containers, volumes: [{ name: "data", hostPath: { path } }] } }),
    );
    return etcdDataDirectory(root);
  };
  assert.equal(etcdDataDirectory(root), "var/lib/etcd");
  assert.equal(
    withManifest(["--data-dir=/var/lib/etcd"], "/var/lib/from-backup"),
    "var/lib/from-backup",
  );
  assert.equal(withManifest(["--data-dir", "/var/lib/other"], "/var/lib/etcd"), "var/lib/other");
  assert.throws(() => withManifest([], "/var/lib/../../home"), /but it is \/home$/);
});

test("an export leaves out all that Flotilla writes to a node, unless it was edited", (t) => {
  const spec = parseSpec(`${HEADER}nodes: [{role: control-plane}]`);
  const layout = clusterLayout(scratch(t)).node("cp1");
  const env = { nowMs: 0, random: systemRandom };
  const options = {
    spec,
    layout,
    installDirs: [],
    cas: createClusterCas(env),
    env,
    cloudToken: "",
    kubeletFiles: { "config.yaml": "{}", "kubeadm-flags.env": "" },
    restore: false,
  };

  for (const node of spec.nodes) prepareNode({ ...options, node });
  writeFileSync(join(layout.manifests, "etcd.yaml"), "edited");
  // The node's Docker engine writes this one.
  mkdirSync(join(layout.root, "etc/docker"), { recursive: true });
  writeFileSync(join(layout.root, "etc/docker/key.json"), "{}");

  const generated = generatedFiles(layout.root).map((path) => join(layout.root, path));
  const files = readdirSync(layout.root, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  const exported = files.filter(
    ({ parentPath, name }) =>
      !generated.includes(parentPath) && !generated.includes(join(parentPath, name)),
  );

  assert.deepEqual(
    exported.map(({ name }) => name),
    ["etcd.yaml"],
  );
});

test("the exported cluster file describes the same cluster", () => {
  const spec = parseSpec(`${HEADER}
failover: fast
networking: {ipFamily: dual, podSubnet: 10.50.0.0/16}
flags: {apiServer: {v: 2}}
nodes:
- {role: control-plane, taints: [], extraMounts: [{hostPath: /, containerPath: /host, readOnly: true}]}
- {role: worker, name: big, labels: {a: b}, taints: [{key: k, value: v, effect: NoSchedule}], resources: {cpu: 2}}`);
  assert.deepEqual(parseSpec(formatClusterFile(spec)), spec);
});

test("options that contradict the snapshot are refused", () => {
  const { document: file } = parseClusterFile(
    `${HEADER}nodes: [{role: control-plane, resources: {cpu: 1}}]`,
    "/",
  );
  assert.throws(
    () => cloneRequest({ patch: { workers: 2 } }, file, false),
    /--workers 2 can't be combined with --from/,
  );
  assert.throws(
    () => cloneRequest({ patch: { runtime: "docker" } }, file, false),
    /--runtime docker can't/,
  );
  assert.equal(
    cloneRequest({ patch: { controlPlanes: 1 } }, file, true).file?.nodes?.[0]?.resources,
    undefined,
  );
});

test("a restore keeps the host's ports, and under Compose the containers that were added", () => {
  const saved = parseSpec(HEADER, {
    controlPlanes: 1,
    workers: 1,
    networking: { apiServerPort: 1 },
  });
  const current = parseSpec(HEADER, {
    controlPlanes: 1,
    workers: 2,
    networking: { apiServerPort: 2 },
    failover: "fast",
  });
  const summary = ({ nodes, apiPort, failover }: ClusterSpec) => [nodes.length, apiPort, failover];
  assert.deepEqual(summary(restoredSpec(current, saved, { keepsNodes: false })), [2, 2, "default"]);
  assert.deepEqual(summary(restoredSpec(current, saved, { keepsNodes: true })), [3, 2, "default"]);
  assert.equal(
    restoredSpec({ ...current, deniesHostAccess: true }, saved, { keepsNodes: false })
      .deniesHostAccess,
    true,
  );
});
