// Undo snapshots are what the gate saves before a command erases data.

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { rfc3339 } from "@flotilla/base";
import type { Steps } from "@flotilla/control";
import { removeTree } from "@flotilla/process";
import { makeNodeDirectory } from "@flotilla/supervisor";
import type { Cluster } from "../cluster/index.ts";
import { describeLosses, type Loss, type SaveOptions } from "../gate/index.ts";
import type { NodeHandle } from "../nodes/index.ts";
import type { SnapshotDeps } from "./deps.ts";
import { getKeyPath } from "./objects.ts";
import { runAsOwner } from "./owner.ts";
import { onAllNodes, saveNodeFiles, writeSnapshot } from "./save.ts";
import { withDiskSpaceGuard } from "./space.ts";
import type { Snapshot, SnapshotPaths, SnapshotStore } from "./store.ts";
import { volumeDirectories } from "./volumes.ts";

const PREFIX = "undo-";
/** The kubelet's directory of pods, of which a snapshot only has the emptyDirs. */
const PODS = "var/lib/kubelet/pods";
const KEPT_NEWEST = 5;
const KEPT_DAYS = 7;

/** Returns whether a snapshot is named like an undo snapshot. */
export const isUndoName = (name: string): boolean => name.startsWith(PREFIX);

/** Describes the rule of `listExpired` for users. */
export const RETENTION_RULE = `Flotilla keeps the ${KEPT_NEWEST} newest undo snapshots of each command, and the first one of each of the last ${KEPT_DAYS} days that have any`;

/**
 * Saves a running cluster. It needs an etcd leader, but neither the API nor any kubelet.
 * @param undoes the command that is about to erase data, such as "snapshot restore base"
 * @returns the snapshot's name
 * @throws UsageError
 */
export async function saveUndoSnapshot(
  deps: SnapshotDeps,
  cluster: Cluster,
  { undoes, steps, signal, ...options }: SaveOptions & { undoes: string; steps: Steps },
): Promise<string> {
  const { clock, store } = deps;
  const stem = `${PREFIX}${rfc3339(clock.now()).replaceAll(/[-:]/g, "")}`;
  let name = stem;
  for (let count = 2; store.has(name); count++) name = `${stem}-${count}`;

  // No operation touches the data of volumes outside the nodes.
  const request = { name, skipExternalVolumes: true };
  const write = async (paths: SnapshotPaths) => {
    const copy = { ...options, request, paths, steps, canceled: signal };
    return { ...(await writeSnapshot(deps, cluster, copy)), undoes };
  };
  await store.add(name, write, signal);
  return name;
}

/** Tells the user why an undo snapshot was saved, and which command restores it. */
export function describeUndo(store: SnapshotStore, name: string, losses: readonly Loss[]): string {
  const restore = `flotilla snapshot restore ${name}`;
  const advice = `To return the whole cluster to this state: ${restore}`;
  const reason = `Saved the cluster, because this erases ${describeLosses(losses)}`;

  const [first] = losses;
  if (first?.kind !== "namespace") return `${reason}. ${advice}`;

  const { namespace } = first;
  const exists = store.keys(name).some((line) => getKeyPath(line) === `namespaces/${namespace}`);
  return exists
    ? `${reason}. To bring the namespace back: ${restore} -n ${namespace}`
    : `Saved the cluster, because this replaces any volumes that are left of the namespace ${namespace}. ${advice}`;
}

/**
 * Replaces the files that an undo snapshot has of some nodes, which are off, with their current
 * ones. It keeps the emptyDirs and the ephemeral volumes, whose pods have been evicted since.
 */
export async function updateUndoSnapshot(
  { clock, layout, store }: SnapshotDeps,
  name: string,
  nodes: readonly NodeHandle[],
  canceled: AbortSignal,
): Promise<void> {
  const keys = store.keys(name);

  const replaceNode = async (node: NodeHandle, paths: SnapshotPaths, signal: AbortSignal) => {
    const directory = paths.node(node.name);
    await removeTree(directory);
    await saveNodeFiles(node, keys, directory, { signal, needsAllVolumes: true });

    const earlier = store.paths(name).node(node.name);
    const volumes = volumeDirectories(keys, node.context.node);
    const deleted = volumes.filter((volume) => !existsSync(join(directory, volume)));
    for (const path of [PODS, ...deleted]) {
      if (!existsSync(join(earlier, path))) continue;
      // These throw rather than follow a symlink of the node.
      for (const root of [earlier, directory]) makeNodeDirectory(root, dirname(join(root, path)));
      await removeTree(join(directory, path));
      await runAsOwner(["cp", "--archive", "--link", join(earlier, path), join(directory, path)]);
    }
  };

  await store.amend(name, (paths) =>
    withDiskSpaceGuard(clock, layout.state, canceled, (guarded) =>
      onAllNodes(nodes, guarded, (node, signal) => replaceNode(node, paths, signal)),
    ),
  );
}

/**
 * Returns the names of the undo snapshots to delete. A day's first one is kept, because it has the
 * user's work from before a series of experiments. Restores are frequent, so they are counted
 * separately from the commands that may leave the only copy of a node. Days are in UTC. Pure.
 * @param snapshots the oldest first. Those that the user has saved or copied are never returned
 */
export function listExpired(
  snapshots: readonly Pick<Snapshot, "name" | "createdMs" | "undoes">[],
): string[] {
  const undos = snapshots.filter(({ name, undoes }) => undoes && isUndoName(name));
  const days = Map.groupBy(undos, ({ createdMs }) => rfc3339(createdMs).split("T")[0]);
  const commands = Map.groupBy(undos, ({ undoes = "" }) => undoes.split(" ")[0]);

  const kept = new Set([
    ...[...days.values()].map(([first]) => first).slice(-KEPT_DAYS),
    ...[...commands.values()].flatMap((ofCommand) => ofCommand.slice(-KEPT_NEWEST)),
  ]);
  return undos.filter((snapshot) => !kept.has(snapshot)).map(({ name }) => name);
}
