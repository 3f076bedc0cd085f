import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Clock, hasErrorCode } from "@flotilla/base";
import { NO_LIMITS, openCgroups } from "@flotilla/linux/cgroups.ts";
import { type ProcessId, readStat } from "@flotilla/process/proc.ts";
import { endProcess } from "./supervised.ts";

const ROOT = "/sys/fs/cgroup";

/** The kernel's defaults for a cgroup and for a process outside of any group. */
const SHARES = 1024;
const WEIGHT = 100;
/**
 * How many ordinary processes a whole cluster weighs on a busy host. With a higher weight, a cluster that starts hundreds of containers
 * leaves little processor time to the user's own programs: `kubectl get` then takes twice as long with a weight of 2.
 */
export const CLUSTER_WEIGHT = 1;
/**
 * The weight of all containers that one machine's containerd runs, compared with the other cgroups of the cluster. It is about that of
 * an API server, so that users' pods can't starve the control plane.
 */
export const MACHINE_WEIGHT = 0.25;
/**
 * The CPU shares of all kubelets and container runtimes together. An API server has about as many, so it still answers quickly while
 * hundreds of containers start.
 */
const DAEMONS_SHARES = 256;

/** Creates a cgroup, and sets its weight on a busy host to that of `processes` ordinary processes. */
export function weighCgroup(parent: string, processes: number, root = ROOT): void {
  try {
    if (existsSync(join(root, "cgroup.controllers"))) {
      mkdirSync(join(root, parent), { recursive: true });
      writeFileSync(join(root, parent, "cpu.weight"), String(WEIGHT * processes));
    } else if (existsSync(join(root, "cpu"))) {
      mkdirSync(join(root, "cpu", parent), { recursive: true });
      writeFileSync(join(root, "cpu", parent, "cpu.shares"), String(SHARES * processes));
    }
  } catch {
    // Without root the cgroups can't be written. The containers have no group of their own then, so nothing is lost.
  }
}

/** Moves a kubelet or a container runtime into the cluster's cgroup, beside the containers. */
export function joinDaemons(parent: string, pid: number, root?: string): void {
  try {
    const folders = openCgroups(parent, root).create("daemons", { ...NO_LIMITS, cpuShares: DAEMONS_SHARES });
    for (const folder of folders) writeFileSync(join(folder, "cgroup.procs"), String(pid));
  } catch {
    // The process stays where it is. It only gets another share of a busy host's CPU time.
  }
}

/** Folders of the cgroup `parent` in all hierarchies. */
function foldersOf(parent: string, root: string): string[] {
  if (!existsSync(root)) return [];
  const hierarchies = readdirSync(root, { withFileTypes: true }).flatMap((e) => (e.isDirectory() ? [join(root, e.name)] : []));
  return [root, ...hierarchies].map((folder) => join(folder, parent)).filter((folder) => existsSync(folder));
}

/** Returns the processes in a cgroup and in those inside of it. */
export function cgroupProcesses(parent: string, root = ROOT): ProcessId[] {
  const pids = new Set(foldersOf(parent, root).flatMap(pidsBelow));
  return [...pids].flatMap((pid) => readStat(pid) ?? []);
}

function pidsBelow(folder: string): number[] {
  try {
    const inside = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    const own = readFileSync(join(folder, "cgroup.procs"), "utf8").split("\n").filter(Boolean).map(Number);
    return [...own, ...inside.flatMap(({ name }) => pidsBelow(join(folder, name)))];
  } catch (error) {
    // The cgroup was removed in the meantime, belongs to another user, or is a threaded one, whose processes its parent lists.
    if (hasErrorCode(error, "ENOENT", "ENODEV", "EACCES", "ENOTSUP")) return [];
    throw error;
  }
}

/**
 * Removes the cgroups that the container runtimes have left below `<hierarchy>/<parent>`, and ends the processes in them. There are some
 * if a container has outlived the process that held its pod's namespaces, since it can't be found by them.
 */
export async function removeCgroups(clock: Clock, parent: string, root = ROOT): Promise<void> {
  await Promise.all(cgroupProcesses(parent, root).map((id) => endProcess(clock, id, 0)));
  for (const folder of foldersOf(parent, root)) removeTree(folder);
}

/** Removes a cgroup and those inside of it, innermost first. The kernel removes the files in a cgroup's folder by itself. */
function removeTree(folder: string): void {
  try {
    for (const entry of readdirSync(folder, { withFileTypes: true })) if (entry.isDirectory()) removeTree(join(folder, entry.name));
    rmdirSync(folder);
  } catch (error) {
    // The cgroup is gone already or belongs to another user, or a process is still in it.
    if (!hasErrorCode(error, "ENOENT", "ENODEV", "EACCES", "EPERM", "EROFS", "EBUSY", "ENOTEMPTY")) throw error;
  }
}
