import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";

/** A subset of CRI's LinuxContainerResources. 0 means "not set". The period and the quota are in microseconds. */
export interface CgroupResources {
  cpuShares: number;
  cpuPeriod: number;
  cpuQuota: number;
  memoryLimitInBytes: number;
}

export const NO_LIMITS: CgroupResources = { cpuShares: 0, cpuPeriod: 0, cpuQuota: 0, memoryLimitInBytes: 0 };

/**
 * Places where the cgroup file systems may be. `ip netns exec` mounts a new /sys that hides them, but they can still be reached
 * through process 1.
 */
const ROOTS = ["/sys/fs/cgroup", "/proc/1/root/sys/fs/cgroup"];
const V1_CONTROLLERS = ["cpu", "cpuacct", "memory"] as const;
const V2_CONTROLLERS = ["cpu", "memory"] as const;

export interface Cgroups {
  /** Says why CPU and memory limits can't be enforced. Undefined if they can. */
  problem: string | undefined;
  /**
   * Creates the cgroups of a container, or of a pod whose sandbox has resources, and returns their folders. Returns an empty list
   * if cgroups aren't writable.
   * @param pod the folders of the pod's own cgroups, if it has any
   */
  create(id: string, resources: CgroupResources | undefined, pod?: readonly string[]): string[];
  update(folders: string[], resources: CgroupResources): void;
  usage(folders: string[]): { cpu_ns: number; memory_bytes: number } | undefined;
  /** Whether the kernel has killed one of the processes because the memory limit was reached. */
  outOfMemory(folders: string[]): boolean;
  processes(folders: string[]): number[];
  /** Removes the cgroups. Returns false if a process is still in one of them. */
  remove(folders: string[]): boolean;
}

/**
 * Returns the name of a pod's own cgroup. It begins like upstream's, because programs find the cgroup of a pod by its UID. It ends with
 * the sandbox's id, because a pod may still have an old sandbox, whose removal must not affect the new one.
 */
export const podCgroupName = (uid: string, sandboxId: string): string => `pod${uid.replace(/[^\w-]/g, "_")}-${sandboxId}`;

/** Manages control groups (v1 or v2) below `<root>/<parent>`. If they can't be written, containers run without limits. */
export function openCgroups(parent: string, root = findRoot()): Cgroups {
  const v2 = existsSync(join(root, "cgroup.controllers"));
  const bases = v2 ? [join(root, parent)] : V1_CONTROLLERS.filter((c) => existsSync(join(root, c))).map((c) => join(root, c, parent));
  const problem = probe(v2, root, bases);
  return {
    problem,
    create(id, resources, pod = []) {
      if (problem) return [];
      prepare(v2, root, bases); // the parents may have been removed together with the last container
      if (v2 && pod[0]) enableControllers(root, pod[0]);
      const folders = (pod.length > 0 ? pod : bases).map((base) => join(base, id));
      for (const folder of folders) mkdirSync(folder, { recursive: true });
      if (resources) apply(v2, folders, resources);
      return folders;
    },
    update: (folders, resources) => apply(v2, folders, resources),
    usage: (folders) => (folders.length === 0 ? undefined : usage(v2, folders)),
    outOfMemory: (folders) =>
      folders.some((folder) => /^oom_kill [1-9]/m.test(read(join(folder, v2 ? "memory.events" : "memory.oom_control")))),
    processes: (folders) => (folders[0] ? withInner(folders[0]).flatMap((folder) => numbers(read(join(folder, "cgroup.procs")))) : []),
    remove(folders) {
      let empty = true;
      for (const folder of folders) {
        try {
          for (const inner of withInner(folder).reverse()) rmdirSync(inner);
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code !== "ENOENT") empty = false;
        }
      }
      if (empty) for (const base of bases) removeEmpty(base, parent.split("/").length);
      return empty;
    },
  };
}

/** Returns the folder of a cgroup and those of the cgroups that its processes have made inside of it, the outer ones first. */
function withInner(folder: string): string[] {
  if (!existsSync(folder)) return [];
  const inner = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return [folder, ...inner.flatMap(({ name }) => withInner(join(folder, name)))];
}

function findRoot(): string {
  return ROOTS.find((root) => existsSync(join(root, "cgroup.controllers")) || existsSync(join(root, "memory"))) ?? ROOTS[0]!;
}

function probe(v2: boolean, root: string, bases: string[]): string | undefined {
  if (bases.length === 0) return `no cgroup hierarchy at ${root}`;
  try {
    prepare(v2, root, bases);
    return undefined;
  } catch (error) {
    return `cgroups are not writable: ${(error as Error).message}`;
  }
}

/** Creates the parent folders. In v2 each level also has to enable the controllers for the level below it. */
function prepare(v2: boolean, root: string, bases: string[]): void {
  for (const base of bases) {
    mkdirSync(base, { recursive: true });
    if (v2) enableControllers(root, base);
  }
}

/**
 * Lets the cgroups inside of `folder` (v2) have limits for CPU and memory. Another program may have created the folder without it, and
 * the kernel has no files for limits then.
 */
function enableControllers(root: string, folder: string): void {
  const isEnabled = (level: string) => {
    const enabled = read(join(level, "cgroup.subtree_control")).split(" ");
    return V2_CONTROLLERS.every((controller) => enabled.includes(controller));
  };
  const names = relative(root, folder).split("/");
  const levels = [root, ...names.map((_, depth) => join(root, ...names.slice(0, depth + 1)))];
  for (const level of levels) {
    if (!isEnabled(level)) writeFileSync(join(level, "cgroup.subtree_control"), V2_CONTROLLERS.map((name) => `+${name}`).join(" "));
  }
}

/** Removes the parent folders if no container is left in them, so that nothing remains of a deleted cluster. */
function removeEmpty(folder: string, levels: number): void {
  try {
    for (let path = folder, left = levels; left > 0; left--, path = dirname(path)) rmdirSync(path);
  } catch {
    // other cgroups are still in there
  }
}

/** Returns which value is written to which cgroup file. CRI uses 0 for "not set". */
export function settings(v2: boolean, r: CgroupResources): [string, string][] {
  const out: [string, string][] = [];
  const period = r.cpuPeriod || 100_000;
  if (v2) {
    if (r.cpuShares > 0)
      out.push(["cpu.weight", String(Math.max(1, Math.min(10_000, 1 + Math.floor(((r.cpuShares - 2) * 9999) / 262_142))))]);
    if (r.cpuQuota !== 0) out.push(["cpu.max", r.cpuQuota > 0 ? `${r.cpuQuota} ${period}` : `max ${period}`]);
    if (r.memoryLimitInBytes > 0) out.push(["memory.max", String(r.memoryLimitInBytes)]);
    return out;
  }
  if (r.cpuShares > 0) out.push(["cpu.shares", String(Math.max(2, r.cpuShares))]);
  if (r.cpuQuota !== 0) out.push(["cpu.cfs_period_us", String(period)], ["cpu.cfs_quota_us", String(r.cpuQuota)]);
  if (r.memoryLimitInBytes > 0) {
    const limit = String(r.memoryLimitInBytes);
    // the container can't use swap, as the kubelet expects
    out.push(["memory.limit_in_bytes", limit], ["memory.memsw.limit_in_bytes", limit]);
  }
  return out;
}

/**
 * Writes the limits twice, because the kernel may refuse one until another is raised. Example (v1): the memory limit can't be
 * above the limit for memory and swap together.
 */
function apply(v2: boolean, folders: string[], resources: CgroupResources): void {
  const files = settings(v2, resources).flatMap(([file, value]) => folders.map((folder) => [join(folder, file), value] as const));
  const writes = files.filter(([path]) => existsSync(path));
  for (const [path, value] of writes) {
    try {
      writeFileSync(path, value);
    } catch {
      // the second attempt reports the error
    }
  }
  for (const [path, value] of writes) writeFileSync(path, value);
}

/** Returns the CPU time and memory of any cgroup below the root, such as Docker's, or undefined if it can't be read. */
export function readUsage(path: string, root = findRoot()): { cpu_ns: number; memory_bytes: number } | undefined {
  const v2 = existsSync(join(root, "cgroup.controllers"));
  return usage(v2, v2 ? [join(root, path)] : V1_CONTROLLERS.map((c) => join(root, c, path)));
}

function usage(v2: boolean, folders: string[]): { cpu_ns: number; memory_bytes: number } | undefined {
  const find = (file: string) => folders.map((folder) => read(join(folder, file))).find((text) => text !== "") ?? "";
  if (v2) {
    const usec = /^usage_usec (\d+)/m.exec(find("cpu.stat"));
    if (!usec) return undefined;
    return {
      cpu_ns: Number(usec[1]) * 1000,
      memory_bytes: workingSet(find("memory.current"), /^inactive_file (\d+)/m.exec(find("memory.stat"))),
    };
  }
  const cpu = find("cpuacct.usage");
  if (cpu === "") return undefined;
  return {
    cpu_ns: Number(cpu),
    memory_bytes: workingSet(find("memory.usage_in_bytes"), /^total_inactive_file (\d+)/m.exec(find("memory.stat"))),
  };
}

/** Returns the memory in use without the inactive page cache, as cAdvisor does. */
function workingSet(used: string, inactive: RegExpExecArray | null): number {
  return Math.max(0, Number(used) - Number(inactive?.[1] ?? 0));
}

function read(path: string): string {
  try {
    return readFileSync(path, "utf8").trim();
  } catch {
    return ""; // the cgroup may vanish at any moment, and which files it has depends on the kernel
  }
}

/** Parses cgroup.procs. It lists a process of another pid namespace as 0, and a signal to pid 0 would hit the caller's own group. */
function numbers(text: string): number[] {
  return text
    .split("\n")
    .map(Number)
    .filter((pid) => pid > 0);
}
