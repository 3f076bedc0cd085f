import { readFileSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { readUsage } from "@flotilla/linux/cgroups.ts";
import type { Signal } from "./thresholds.ts";

export interface Observation {
  available: number;
  capacity: number;
}

export type Observations = ReadonlyMap<Signal, Observation>;

/** The cgroup of the whole node or of all pods, and the memory that it may use. */
export interface LimitedCgroup {
  path: string;
  memoryBytes: number;
}

/**
 * Returns the node's free resources. Those that can't be read are omitted, so no pod is evicted
 * because of them.
 */
export async function observe(
  dirs: { node: string; images?: string },
  { node, pods }: { node?: LimitedCgroup | undefined; pods?: LimitedCgroup | undefined } = {},
): Promise<Observations> {
  const found: [Signal, Observation | undefined][] = [
    ["memory.available", (node && cgroupMemory(node)) ?? hostMemory()],
    ["allocatableMemory.available", pods && cgroupMemory(pods)],
    ["pid.available", processes()],
  ];
  for (const [name, dir] of [["nodefs", dirs.node] as const, ["imagefs", dirs.images] as const]) {
    // A file system that can't be measured, such as the file system of a remote Docker daemon,
    // gives no signal and so evicts nothing.
    const fs = dir ? await statfs(dir).catch(() => undefined) : undefined;
    if (!fs) continue;
    found.push([
      `${name}.available`,
      { available: fs.bavail * fs.bsize, capacity: fs.blocks * fs.bsize },
    ]);
    if (fs.files > 0) {
      found.push([`${name}.inodesFree`, { available: fs.ffree, capacity: fs.files }]);
    }
  }
  return new Map(found.filter((entry): entry is [Signal, Observation] => entry[1] !== undefined));
}

/** Reads a procfs file. This never waits for a disk, so it needs no thread of Node's pool. */
function readProc(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return ""; // this signal is omitted, and the others are still watched
  }
}

/**
 * Measures the memory of a cgroup. As upstream, what is available is the capacity minus
 * the working set.
 */
function cgroupMemory({ path, memoryBytes }: LimitedCgroup): Observation | undefined {
  const usage = readUsage(path);
  return (
    usage && { available: Math.max(0, memoryBytes - usage.memoryBytes), capacity: memoryBytes }
  );
}

function hostMemory(): Observation | undefined {
  const text = readProc("/proc/meminfo");
  const bytes = (name: string) =>
    Number(new RegExp(`^${name}:\\s+(\\d+) kB`, "m").exec(text)?.[1] ?? Number.NaN) * 1024;
  const observation = { available: bytes("MemAvailable"), capacity: bytes("MemTotal") };
  return Number.isNaN(observation.available + observation.capacity) ? undefined : observation;
}

/**
 * Returns the number of processes that can still be started. The fourth field of /proc/loadavg is
 * "running/all" (proc(5)).
 */
function processes(): Observation | undefined {
  const used = Number(/\/(\d+) /.exec(readProc("/proc/loadavg"))?.[1]);
  const capacity = Number(readProc("/proc/sys/kernel/pid_max"));
  return Number.isFinite(used) && capacity > 0
    ? { available: capacity - used, capacity }
    : undefined;
}
