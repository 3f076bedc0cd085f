import { existsSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Clock, hasErrorCode, undefinedIfMissing } from "@flotilla/base";
import { openCgroups } from "@flotilla/linux/cgroups.ts";
import { getSliceName } from "@flotilla/linux/systemd-slice.ts";
import { capture } from "@flotilla/process/command.ts";
import { listChildren, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import { terminateProcess } from "./supervised.ts";

const ROOT = "/sys/fs/cgroup";

/** The kernel's default CPU weight: `cpu.shares` in cgroup v1, and `cpu.weight` in v2. */
const SHARES = 1024;
const WEIGHT = 100;
/**
 * The CPU weight of an entire cluster, relative to one regular process. With a higher weight, a
 * cluster that starts hundreds of containers starves the user's processes: with a weight of 2,
 * `kubectl get` takes twice as long.
 */
export const CLUSTER_WEIGHT = 1;
/**
 * The CPU weight of a node's kubelet and container runtime together, relative to all its pods. An
 * upstream node with two CPUs and cgroup v1 has this ratio between system.slice and kubepods.
 */
const DAEMONS_WEIGHT = 0.5;

/** Gives a cgroup the CPU weight of `processes` regular processes, if it exists. */
export function setCgroupWeight(parent: string, processes: number, root = ROOT): void {
  try {
    if (existsSync(join(root, "cgroup.controllers"))) {
      writeFileSync(join(root, parent, "cpu.weight"), String(WEIGHT * processes));
    } else {
      writeFileSync(join(root, "cpu", parent, "cpu.shares"), String(SHARES * processes));
    }
  } catch {
    // Cgroups aren't writable. Containers then have no cgroups either, so the weight doesn't
    // matter.
  }
}

/** Moves a kubelet or a container runtime into its node's cgroup, next to the pods' cgroup. */
export function joinDaemons(parent: string, pid: number, root?: string): void {
  try {
    const dirs = openCgroups(parent, root).create("daemons", undefined);
    setCgroupWeight(join(parent, "daemons"), DAEMONS_WEIGHT, root);

    const move = (member: number) => {
      for (const dir of dirs) writeFileSync(join(dir, "cgroup.procs"), String(member));
      // A wrapper may have forked before it was moved.
      listChildren(member).forEach(move);
    };
    move(pid);
  } catch {
    // Cgroups aren't writable, or the process has exited already.
  }
}

/** Returns the directories of the cgroup `parent` in all hierarchies. */
function cgroupDirs(parent: string, root: string): string[] {
  if (!existsSync(root)) return [];
  const hierarchies = readdirSync(root, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(root, name));
  return [root, ...hierarchies].map((dir) => join(dir, parent)).filter((dir) => existsSync(dir));
}

/** Returns the processes in a cgroup and its descendants. */
export function cgroupProcesses(parent: string, root = ROOT): ProcessId[] {
  const pids = new Set(cgroupDirs(parent, root).flatMap(pidsBelow));
  return [...pids].map((pid) => readStat(pid)).filter((stat) => stat !== undefined);
}

function pidsBelow(dir: string): number[] {
  try {
    const children = readdirSync(dir, { withFileTypes: true }).filter((entry) =>
      entry.isDirectory(),
    );
    const pids = readFileSync(join(dir, "cgroup.procs"), "utf8")
      .split("\n")
      .filter(Boolean)
      .map(Number);
    return [...pids, ...children.flatMap(({ name }) => pidsBelow(join(dir, name)))];
  } catch (error) {
    // The cgroup was removed in the meantime, belongs to another user, or is a threaded one, whose
    // processes its parent lists.
    if (hasErrorCode(error, "ENOENT", "ENODEV", "EACCES", "ENOTSUP")) return [];
    throw error;
  }
}

/**
 * Kills the processes in the cgroups that container runtimes left below `<hierarchy>/<parent>`, and
 * removes the cgroups. Such processes remain if a container outlived its pod's pause process,
 * because it can't be found by namespace then.
 */
export async function removeCgroups(clock: Clock, parent: string, root = ROOT): Promise<void> {
  await Promise.all(cgroupProcesses(parent, root).map((id) => terminateProcess(clock, id, 0)));
  for (const dir of cgroupDirs(parent, root)) removeTree(dir);
  // With Docker's systemd cgroup driver the pods were in a slice, which stays active when it is
  // empty. If it can't be stopped, it stays.
  const slice = getSliceName(parent);
  if (cgroupDirs(slice, root).length > 0) {
    await capture(["systemctl", "--no-ask-password", "stop", slice]).catch(undefinedIfMissing);
  }
}

/**
 * Removes a cgroup and its descendants, depth first. The kernel removes the interface files itself.
 */
function removeTree(dir: string): void {
  try {
    for (const entry of readdirSync(dir, { withFileTypes: true })) {
      if (entry.isDirectory()) removeTree(join(dir, entry.name));
    }
    rmdirSync(dir);
  } catch (error) {
    // The cgroup is gone already or belongs to another user, or a process is still in it.
    if (
      !hasErrorCode(error, "ENOENT", "ENODEV", "EACCES", "EPERM", "EROFS", "EBUSY", "ENOTEMPTY")
    ) {
      throw error;
    }
  }
}
