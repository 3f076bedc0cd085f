import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { openCgroups } from "@flotilla/linux/cgroups.ts";

/** A node's CPU and memory limits. An undefined value means no limit. */
export interface NodeLimits {
  cpuMillicores: number | undefined;
  memoryBytes: number | undefined;
}

const CPU_PERIOD_US = 100_000;

/** Returns why a cgroup can't limit CPU and memory on this host, or undefined if it can. */
export function cgroupLimitsProblem(cgroup: string, root?: string): string | undefined {
  const cgroups = openCgroups(cgroup, root);
  if (cgroups.problem) return cgroups.problem;
  const directories = cgroups.create("probe", undefined);
  const has = (...files: string[]) =>
    files.some((file) => directories.some((directory) => existsSync(join(directory, file))));
  const missing = [
    !has("cpu.max", "cpu.cfs_quota_us") && "CPU",
    !has("memory.max", "memory.limit_in_bytes") && "memory",
  ].filter(Boolean);
  cgroups.remove(directories);
  return missing.length > 0
    ? `the kernel's cgroups can't limit ${missing.join(" and ")}`
    : undefined;
}

/**
 * Creates a node's cgroup (v1 or v2), and sets or removes its limits. They apply to the sum of its
 * pods and daemons, without swap.
 * @throws Error if there is a limit that can't be set
 */
export function limitNodeCgroup(cgroup: string, limits: NodeLimits, root?: string): void {
  const cgroups = openCgroups(dirname(cgroup), root);
  const isLimited = limits.cpuMillicores !== undefined || limits.memoryBytes !== undefined;
  if (cgroups.problem && isLimited) {
    throw new Error(`CPU and memory can't be limited: ${cgroups.problem}`);
  }
  for (const directory of cgroups.create(basename(cgroup), undefined)) {
    for (const [file, value] of limitSettings(limits, directory)) {
      const path = join(directory, file);
      try {
        if (existsSync(path)) writeFileSync(path, value);
      } catch (error) {
        throw new Error(
          `could not set ${path} to ${value}; the node's pods may use or be allowed more than that`,
          { cause: error },
        );
      }
    }
  }
}

/**
 * Returns the files of both cgroup versions with their values, in the order in which the kernel
 * accepts them.
 */
function limitSettings(
  { cpuMillicores, memoryBytes }: NodeLimits,
  directory: string,
): [file: string, value: string][] {
  const quotaUs = cpuMillicores && (cpuMillicores * CPU_PERIOD_US) / 1000;
  // In v1, the limit of memory plus swap can never be below the memory limit.
  const v1Memory = ["memory.limit_in_bytes", "memory.memsw.limit_in_bytes"];
  const present = join(directory, "memory.limit_in_bytes");
  const isRaised =
    memoryBytes === undefined ||
    (existsSync(present) && memoryBytes > Number(readFileSync(present, "utf8")));
  return [
    ["cpu.max", `${quotaUs ?? "max"} ${CPU_PERIOD_US}`],
    ["memory.max", `${memoryBytes ?? "max"}`],
    ["memory.swap.max", memoryBytes === undefined ? "max" : "0"],
    ["cpu.cfs_period_us", `${CPU_PERIOD_US}`],
    ["cpu.cfs_quota_us", `${quotaUs ?? -1}`],
    ...(isRaised ? v1Memory.toReversed() : v1Memory).map((file): [string, string] => [
      file,
      `${memoryBytes ?? -1}`,
    ]),
  ];
}
