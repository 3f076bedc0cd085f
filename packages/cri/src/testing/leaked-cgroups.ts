import { existsSync, readdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { readStat } from "@flotilla/process/proc.ts";

/** A test's cgroups start with this prefix and end with its PID. */
export const CGROUP_PREFIX = "flotilla-test-";

/** Removes the empty cgroups of tests that were killed before they could do it themselves. */
export function removeLeakedCgroups(root = "/sys/fs/cgroup"): void {
  if (!existsSync(root)) return;
  for (const hierarchy of [root, ...subdirectories(root)]) {
    for (const group of subdirectories(hierarchy)) {
      const [, pid] = new RegExp(`/${CGROUP_PREFIX}(?:[a-z]+-)?(\\d+)$`).exec(group) ?? [];
      if (pid !== undefined && !readStat(Number(pid))) removeEmpty(group);
    }
  }
}

const subdirectories = (dir: string): string[] =>
  readdirSync(dir, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => join(dir, entry.name));

function removeEmpty(group: string): void {
  try {
    for (const inner of subdirectories(group)) removeEmpty(inner);
    rmdirSync(group);
  } catch {
    // A process is still in it, or another test has just removed it.
  }
}
