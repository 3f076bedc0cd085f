import { writeFileSync } from "node:fs";
import { type Clock, raceAbort, raceTimeout, retry, siBytes } from "@flotilla/base";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import { getDistribution } from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Channel } from "@flotilla/rpc";
import type { SaveSnapshotRequest } from "@flotilla/rpc/control";
import { formatKeyLines, type KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { NodeAgentService as Agent } from "@flotilla/rpc/node";
import type { Cluster } from "../cluster/index.ts";
import type { SaveOptions } from "../gate/index.ts";
import type { NodeHandle } from "../nodes/index.ts";
import { imageDeps, type SnapshotDeps } from "./deps.ts";
import { reachMember, readKeys } from "./etcd.ts";
import { imageNames, saveImages } from "./images.ts";
import { savedFiles } from "./node-files.ts";
import { requireReadable } from "./objects.ts";
import { withDiskSpaceGuard } from "./space.ts";
import type { SnapshotContents, SnapshotPaths } from "./store.ts";
import {
  boundDirectories,
  externalVolumes,
  unsavedNodeVolumes,
  volumeImages,
  volumesOfOtherNodes,
} from "./volumes.ts";

/**
 * Timeout for freezing a node. An agent gives up after 30 seconds itself. The other nodes are
 * frozen meanwhile.
 */
const FREEZE_TIMEOUT_MS = 45_000;

/** Returns why a cluster can't have snapshots, or undefined if it can. */
export function snapshotProblem(spec: ClusterSpec, isRoot: boolean): string | undefined {
  const { cloud, federation, runtime } = spec;
  if (cloud) return "the cloud's instances, disks and load balancers are outside of the nodes";
  if (federation) return "a federation's workloads are in its member clusters";
  // During an upgrade, a restore only uses the release that the cluster has started from.
  const [release] = getDistribution(spec).releases;
  if (release && !release.restoreTool) {
    return "upstream's binaries must include etcdutl 3.5.10 or later";
  }
  if (runtime === "containerd") {
    return "containerd's images can't be saved. Create a cluster with --runtime process or docker";
  }
  if (runtime === "docker" && !isRoot) {
    return "only root can read what Docker's containers write. Create a cluster with --runtime process";
  }
  return undefined;
}

function requireSnapshots(spec: ClusterSpec, isRoot: boolean): void {
  const problem = snapshotProblem(spec, isRoot);
  if (problem) throw new UsageError(`this cluster can't have snapshots: ${problem}`);
}

/**
 * Saves a running cluster. If it fails or is canceled, the cluster runs on, and nothing remains of
 * the snapshot.
 * @throws UsageError
 */
export async function saveSnapshot(
  deps: SnapshotDeps,
  cluster: Cluster,
  request: SaveSnapshotRequest,
  steps: Steps,
  canceled: AbortSignal,
): Promise<void> {
  requireSnapshots(cluster.spec, deps.isRoot);

  const write = async (paths: SnapshotPaths) => {
    const keys = await pauseAndCopy(deps, cluster, { request, paths, steps, canceled });
    // The volumes of a removed container wait for its return, and no agent can copy them.
    const keepsVolumes = !deps.driver.capabilities.managesNodes;
    const away = keepsVolumes ? volumesOfOtherNodes(keys, cluster.spec.nodes) : [];
    if (away.length > 0) {
      steps.info(
        `Warning: the snapshot lacks the data of these PersistentVolumes, whose nodes were removed: ${away.join(", ")}`,
      );
    }
    const contents = await completeSnapshot(deps, cluster, keys, paths);
    return { ...contents, mayLackVolumes: request.skipExternalVolumes };
  };

  const { sizeBytes } = await deps.store.add(request.name, write, canceled);
  steps.info(`Saved snapshot "${request.name}" (${siBytes(sizeBytes)})`);
}

interface CopyOptions {
  request: SaveSnapshotRequest;
  paths: SnapshotPaths;
  steps: Steps;
  canceled: AbortSignal;
  /**
   * Whether the copy must have every volume that is on a node, even if the request skips external
   * volumes. Undo snapshots and clones need that.
   */
  needsNodeVolumes?: boolean;
}

/** Copies the nodes' files to `paths`, and resolves to etcd's keys of the same instant. */
export async function pauseAndCopy(
  deps: SnapshotDeps,
  cluster: Cluster,
  options: CopyOptions,
): Promise<KeyLine[]> {
  const { steps, canceled } = options;
  const { clock, layout } = deps;
  const etcd = await reachMember(clock, deps.etcdClient(await findLeader(clock, cluster)));
  return steps.step("save", "Pausing the nodes to copy etcd and the volumes", () =>
    withDiskSpaceGuard(clock, layout.state, canceled, (signal) =>
      whileFrozen(clock, cluster.all(), signal, (frozen) =>
        copyState(cluster, etcd, options, frozen),
      ),
    ),
  );
}

/**
 * Fills the directory of an undo snapshot, and resolves to its description.
 * @throws UsageError
 */
export async function writeSnapshot(
  deps: SnapshotDeps,
  cluster: Cluster,
  { isFrozen, images, ...copy }: CopyOptions & Omit<SaveOptions, "signal">,
): Promise<SnapshotContents> {
  requireSnapshots(cluster.spec, deps.isRoot);
  const keys = await (isFrozen ? copyFrozen : pauseAndCopy)(deps, cluster, {
    ...copy,
    needsNodeVolumes: true,
  });

  const unsaved = unsavedNodeVolumes(keys);
  if (unsaved.length > 0) {
    throw new UsageError(
      `snapshots lack /var/log and /run, where these PersistentVolumes are: ${unsaved.join(", ")}`,
    );
  }
  return completeSnapshot(deps, cluster, keys, copy.paths, images);
}

/**
 * Copies the files of nodes that are frozen already, and resolves to etcd's keys of the same
 * instant. See `pauseAndCopy`.
 */
async function copyFrozen(
  deps: SnapshotDeps,
  cluster: Cluster,
  options: CopyOptions,
): Promise<KeyLine[]> {
  const { steps, canceled } = options;
  const { clock, layout } = deps;
  const etcd = await reachMember(clock, deps.etcdClient(await findLeader(clock, cluster)));
  return steps.step("save", "Copying etcd and the volumes, to be able to undo this", () =>
    withDiskSpaceGuard(clock, layout.state, canceled, (signal) =>
      copyState(cluster, etcd, options, signal),
    ),
  );
}

/** Adds etcd's keys and the images to a snapshot that has the nodes' files, and describes it. */
async function completeSnapshot(
  deps: SnapshotDeps,
  cluster: Cluster,
  keys: KeyLine[],
  paths: SnapshotPaths,
  moreImages: readonly string[] = [],
): Promise<SnapshotContents> {
  const { spec, status, down, chaos = false } = structuredClone(cluster.state);
  const createdMs = deps.clock.now();

  writeFileSync(paths.keys, formatKeyLines(keys));
  const images = await saveImages(
    imageDeps(deps, cluster),
    [...imageNames(keys), ...moreImages],
    paths,
  );
  return { createdMs, spec, status, down, chaos, images };
}

/**
 * Returns the node of etcd's leader, with retries. On a busy host, members may miss the short
 * timeout of one attempt.
 */
const findLeader = (clock: Clock, cluster: Cluster): Promise<string> =>
  retry(clock, { timeoutMs: 10_000, intervalMs: 200 }, async () => {
    const [node] = (await cluster.leader("etcd"))?.split("_") ?? [];
    if (!node) throw new UsageError("etcd has no leader; see: flotilla status");
    return node;
  });

async function copyState(
  cluster: Cluster,
  etcd: Channel,
  { request: { skipExternalVolumes }, paths, needsNodeVolumes = false }: CopyOptions,
  signal: AbortSignal,
): Promise<KeyLine[]> {
  const keys = await readKeys(etcd, signal);
  requireReadable(keys);
  const external = skipExternalVolumes ? [] : externalVolumes(keys, cluster.spec.nodes);
  if (external.length > 0) {
    throw new UsageError(
      `the data of these PersistentVolumes is outside of the nodes, and can't be saved: ${external.join(", ")}. ` +
        "To save the rest, add --skip-external-volumes",
    );
  }

  const needsAllVolumes = needsNodeVolumes || !skipExternalVolumes;
  await onAllNodes(cluster.all(), signal, (node, signal) =>
    saveNodeFiles(node, keys, paths.node(node.name), { signal, needsAllVolumes }),
  );
  return keys;
}

/** Copies the files of a node that is frozen or off to a new directory. */
export function saveNodeFiles(
  node: NodeHandle,
  keys: readonly KeyLine[],
  destination: string,
  { signal, needsAllVolumes }: { signal: AbortSignal; needsAllVolumes: boolean },
): Promise<void> {
  const { context } = node;
  const request = {
    destination,
    files: savedFiles(context),
    volumes: volumeImages(keys, context.spec, context.node),
    requiredDirectories: needsAllVolumes ? boundDirectories(keys, context.node) : [],
  };
  return node.stream(Agent.saveFiles, request, signal);
}

/**
 * Runs `task` for all nodes at once. The first failure cancels the others, and is thrown when they
 * have stopped.
 */
export async function onAllNodes(
  nodes: readonly NodeHandle[],
  canceled: AbortSignal,
  task: (node: NodeHandle, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const failed = new AbortController();
  const signal = AbortSignal.any([canceled, failed.signal]);
  await Promise.all(
    nodes
      .map(async (node) => task(node, signal))
      .map((each) => each.catch((error) => failed.abort(error))),
  );
  signal.throwIfAborted();
}

/**
 * Runs `task` while nothing but etcd runs on the nodes. Volumes then stay as they are, so they are
 * consistent with any state of etcd from that time. Its signal aborts if a node thaws early,
 * because its agent has exited.
 */
export async function whileFrozen<T>(
  clock: Clock,
  nodes: readonly Pick<NodeHandle, "name" | "stream">[],
  canceled: AbortSignal,
  task: (signal: AbortSignal) => Promise<T>,
  exceptComponents = ["etcd"],
): Promise<T> {
  const thawed = new AbortController();
  const signal = AbortSignal.any([canceled, thawed.signal]);

  const freeze = (node: (typeof nodes)[number]) => {
    const frozen = Promise.withResolvers<void>();
    const ended = node.stream(Agent.freeze, { exceptComponents }, signal, () => frozen.resolve());
    ended.then(
      () => thawed.abort(new Error(`${node.name} has resumed too early`)),
      (error) => thawed.abort(error),
    );
    return raceTimeout(clock, FREEZE_TIMEOUT_MS, raceAbort(signal, frozen.promise), () => {
      throw new UsageError(`the agent of ${node.name} is not responding`);
    });
  };

  try {
    await Promise.all(nodes.map(freeze));
    const result = await task(signal);
    signal.throwIfAborted();
    return result;
  } catch (error) {
    throw signal.reason ?? error;
  } finally {
    thawed.abort();
  }
}
