import { mkdirSync, readFileSync, statfsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Logger } from "@flotilla/base";
import {
  type ClusterRecord,
  type ClusterSpec,
  type ClusterStatus,
  type Layout,
  usesHostDocker,
} from "@flotilla/cluster-spec";
import { LoopRange } from "@flotilla/linux/loop-range.ts";
import { CommandError } from "@flotilla/process/command.ts";
import { readNamespaceId } from "@flotilla/process/proc.ts";
import { allPids, inspect, NodeDisk, seesDirectory } from "@flotilla/supervisor";
import type { DriverCapabilities } from "./driver.ts";

type NodeStorage = NonNullable<ClusterStatus["nodeStorage"]>;

const GIB = 2 ** 30;
/**
 * Images are sparse. If the host's disk fills up, they fail with I/O errors, where a directory
 * would only be full.
 */
const MIN_FREE_BYTES = 4 * GIB;
const DEFAULT_MAX_DISK_BYTES = 100 * GIB;

/** Returns the free space of the file system that has this path. */
export const freeSpaceBytes = (path: string): number => {
  const { bavail, bsize } = statfsSync(path);
  return bavail * bsize;
};

/**
 * Returns the size of a new disk whose size the user hasn't chosen: the host's free space, within
 * bounds.
 */
export const defaultDiskBytes = (layout: Layout): number =>
  Math.min(DEFAULT_MAX_DISK_BYTES, Math.max(MIN_FREE_BYTES, freeSpaceBytes(layout.state)));

/** Decides whether the nodes of a new cluster get disks of their own, by mounting a small one. */
export async function chooseNodeStorage(
  layout: Layout,
  spec: ClusterSpec,
  { sharesFileSystem }: DriverCapabilities,
  log: Logger,
): Promise<NodeStorage> {
  // Under Compose, a temporary cluster is in the container `flotilla`. Its claims must lose writes
  // as the claims of the user's cluster do.
  const isInContainer = !sharesFileSystem || (layout.isTemporary && !hasHostDevices());
  // In a container, the probe gets its loop device in the same way as the nodes.
  using range = isInContainer ? LoopRange.claim("probe") : undefined;
  range?.reconcile();
  using _files = range?.createFiles();
  const reason =
    deviceProblem(range) ?? hostProblem(layout, spec) ?? (await mountProblem(layout, log));
  if (reason) return { kind: "directory", reason };
  if (!isInContainer) return { kind: "disk" };

  // flotillad writes a node's certificates and manifests, but can't see what is mounted in another
  // container.
  return {
    kind: "volumes",
    reason: sharesFileSystem ? "the cluster is in a container" : "the nodes are containers",
  };
}

/**
 * Returns whether /dev is the host's devtmpfs. A container's /dev is a copy, in which new loop
 * devices don't appear.
 */
function hasHostDevices(): boolean {
  return /^\S+ \/dev devtmpfs /m.test(readFileSync("/proc/self/mounts", "utf8"));
}

function deviceProblem(range: LoopRange | undefined): string | undefined {
  if (process.getuid?.() !== 0) return "loop devices need root";
  return range || hasHostDevices() ? undefined : "this container has no loop devices";
}

function hostProblem(layout: Layout, spec: ClusterSpec): string | undefined {
  if (freeSpaceBytes(layout.state) < MIN_FREE_BYTES) {
    return `${dirname(layout.state)} had less than ${MIN_FREE_BYTES / GIB} GiB free`;
  }
  if (usesHostDocker(spec) && !dockerSeesMounts(spec.dockerEndpoint)) {
    return "the Docker daemon doesn't see this host's mounts";
  }
  return undefined;
}

/**
 * Returns whether a Docker daemon runs in this process's mount namespace. Otherwise it would bind
 * empty directories into containers.
 */
function dockerSeesMounts(endpoint: string): boolean {
  const socket = endpoint.replace(/^unix:\/\//, "");
  const daemons = allPids().filter(
    (pid) => inspect(() => readFileSync(`/proc/${pid}/comm`, "utf8")) === "dockerd\n",
  );
  const candidates = daemons.filter((pid) => seesDirectory(pid, socket, socket));
  return (
    candidates.length > 0 &&
    candidates.every((pid) => readNamespaceId(pid, "mnt") === readNamespaceId("self", "mnt"))
  );
}

async function mountProblem(layout: Layout, log: Logger): Promise<string | undefined> {
  mkdirSync(layout.run, { recursive: true });
  const disk = new NodeDisk(join(layout.run, "probe.img"), join(layout.run, "probe"), log);
  try {
    await disk.remove();
    await disk.create(0);
    await disk.mount();
    return disk.state === "mounted" ? undefined : "/sys doesn't list loop devices";
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    if (error.code === "ENOENT") return "e2fsprogs is not installed";
    return `a loop device could not be mounted: ${error.printed.split("\n")[0]}`;
  } finally {
    await disk.remove();
  }
}

/**
 * Describes what a power failure can't do to this cluster's nodes, or returns undefined if it does
 * everything.
 */
export function powerFailureLimit({ spec, status }: ClusterRecord): string | undefined {
  const { nodeStorage } = status;
  if (nodeStorage?.kind === "disk") {
    return spec.cloud && "unsynced writes to cloud volumes were not lost";
  }
  if (nodeStorage?.kind === "volumes") {
    return "unsynced writes were kept on its disk, other than any to claims of the default StorageClass";
  }
  return `unsynced writes were not lost, because the node has no disk of its own${nodeStorage ? ` (${nodeStorage.reason})` : ""}`;
}
