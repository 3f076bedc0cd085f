import { readFileSync } from "node:fs";
import { join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { cgroupRoot } from "./cgroup.ts";

/**
 * The limits of the cgroup that contains a whole node. A field is undefined if there is no such
 * limit.
 */
export interface NodeCgroupLimits {
  cpus: number | undefined;
  memoryBytes: number | undefined;
}

/**
 * Reads the limits of a cgroup, v1 or v2. In v1, a cgroup without a memory limit has one that
 * exceeds any host's memory.
 */
export function readNodeLimits(path: string, root = cgroupRoot()): NodeCgroupLimits {
  const read = (controller: string, file: string) =>
    root
      ? unlessErrorCode(["ENOENT"], () => readFileSync(join(root, controller, path, file), "utf8"))
      : undefined;
  const [quotaUs, periodUs] = read("", "cpu.max")?.split(" ") ?? [
    read("cpu", "cpu.cfs_quota_us"),
    read("cpu", "cpu.cfs_period_us"),
  ];
  const positive = (value: number) => (value > 0 ? value : undefined); // "max" is NaN
  return {
    cpus: positive(Number(quotaUs) / Number(periodUs)),
    memoryBytes: positive(
      Number(read("", "memory.max") ?? read("memory", "memory.limit_in_bytes")),
    ),
  };
}
