// Exports a cluster for a temporary clone on the same host, as `flotilla chaos explore` needs it.
// Everything is written next to the exported file, in the clone's directory, so nothing remains in
// the original even if a process is killed. The file has no images, since the clone copies the
// original's.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, isAbsolute } from "node:path";
import { type ClusterSpec, getDistribution, getHollowCount } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import { removeTree } from "@flotilla/process";
import { formatKeyLines, parseKeyLines } from "@flotilla/rpc/etcd/key-lines";
import type { Cluster } from "../cluster/index.ts";
import { imageDeps, type SnapshotDeps } from "./deps.ts";
import { type ArchiveTarget, writeArchive } from "./export.ts";
import { findChangedImage, imageNames } from "./images.ts";
import { pauseAndCopy, snapshotProblem } from "./save.ts";
import { type Snapshot, type SnapshotPaths, snapshotPaths } from "./store.ts";
import { externalVolumes } from "./volumes.ts";

/** The name of the snapshot that the clone begins with. */
const NAME = "original";

type Contents = Pick<Snapshot, "createdMs" | "spec" | "chaos">;

/**
 * Exports a cluster as it is now. Its nodes are paused while their files are copied.
 * @returns the names of the images that its pods use
 * @throws UsageError if it can't be cloned
 */
export async function exportRunningCluster(
  deps: SnapshotDeps,
  cluster: Cluster,
  target: ArchiveTarget,
): Promise<string[]> {
  const { spec, chaos = false } = cluster.state;
  requireClonable(spec, deps.isRoot, target.file);

  const paths = snapshotPaths(`${target.file}.files`);
  mkdirSync(paths.directory, { mode: 0o700 });
  try {
    // `exportFiles` refuses external volumes, including the external volumes of a saved snapshot.
    const request = { name: NAME, skipExternalVolumes: true };
    const keys = await pauseAndCopy(deps, cluster, {
      ...target,
      request,
      paths,
      needsNodeVolumes: true,
    });
    writeFileSync(paths.keys, formatKeyLines(keys));
    return await exportFiles(deps, { createdMs: deps.clock.now(), spec, chaos }, paths, target);
  } finally {
    await removeTree(paths.directory);
  }
}

/**
 * Exports one of a cluster's snapshots, without pausing the cluster.
 * @returns the names of the images that its pods use
 * @throws UsageError if there is no such snapshot, or it can't be cloned
 */
export async function exportSavedCluster(
  deps: SnapshotDeps,
  cluster: Cluster,
  name: string,
  target: ArchiveTarget,
): Promise<string[]> {
  const { store } = deps;
  const { steps, canceled } = target;
  const snapshot = store.get(name);
  requireClonable(snapshot.spec, deps.isRoot, target.file);
  if (snapshot.mayLackVolumes) {
    throw new UsageError(
      `snapshot "${name}" can't be cloned: it was saved with --skip-external-volumes, so claims could be empty in the clone`,
    );
  }
  await steps.step("verify", `Verifying snapshot "${name}"`, () => store.verify(name, canceled));

  const changed = await findChangedImage(imageDeps(deps, cluster), snapshot.images);
  if (changed) {
    steps.info(
      `Warning: the image ${changed} has changed since snapshot "${name}". The clone uses the current images`,
    );
  }
  return exportFiles(deps, snapshot, store.paths(name), target);
}

function requireClonable(spec: ClusterSpec, isRoot: boolean, file: string): void {
  const problem = snapshotProblem(spec, isRoot) ?? findCloneProblem(spec);
  if (problem) throw new UsageError(`this cluster can't be cloned: ${problem}`);
  if (!isAbsolute(file) || !existsSync(dirname(file)) || existsSync(file)) {
    throw new UsageError(`${file} must be the absolute path of a new file`);
  }
}

function findCloneProblem(spec: ClusterSpec): string | undefined {
  if (spec.blank) return "kubeadm has set up its nodes, so a clone couldn't get its own keys";
  if (!getDistribution(spec).capabilities.exports) {
    return "it has upstream's components. Create a cluster without --upstream";
  }
  if (getHollowCount(spec) > 0) return "it has hollow nodes. Create a cluster without them";
  return undefined;
}

async function exportFiles(
  deps: SnapshotDeps,
  { createdMs, spec, chaos }: Contents,
  paths: SnapshotPaths,
  target: ArchiveTarget,
): Promise<string[]> {
  const keys = parseKeyLines(readFileSync(paths.keys));
  // The clone's pods would use the very files that the original's do.
  const external = externalVolumes(keys, spec.nodes);
  if (external.length > 0) {
    throw new UsageError(
      `this cluster can't be cloned: the data of these PersistentVolumes is outside of its nodes: ${external.join(", ")}`,
    );
  }

  for (const directory of listWritableMounts(spec)) {
    target.steps.info(
      `Warning: ${directory} is read-only on the clone's nodes, without its sockets, named pipes and devices`,
    );
  }

  const { deniesHostAccess } = spec;
  const contents = {
    name: NAME,
    createdMs,
    spec,
    chaos,
    deniesHostAccess,
  };
  await writeArchive(deps, { ...contents, paths, sources: [] }, target);
  return imageNames(keys);
}

/** Returns the host's directories that some node may write to. */
function listWritableMounts({ nodes }: ClusterSpec): Set<string> {
  const directories = new Set<string>();
  for (const { mounts = {}, readOnlyMounts = [] } of nodes) {
    for (const [onNode, onHost] of Object.entries(mounts)) {
      if (!readOnlyMounts.includes(onNode)) directories.add(onHost);
    }
  }
  return directories;
}
