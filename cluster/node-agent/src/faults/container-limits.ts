import { readFileSync } from "node:fs";
import { totalmem } from "node:os";
import { join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import type { StressedContainer } from "@flotilla/rpc/control/agent";

const ROOT = "/sys/fs/cgroup";
const CONTROLLERS = ["cpu", "cpuacct", "memory"];

/**
 * Finds a container's cgroups and memory limit from one of its pids.
 * @throws UsageError if the container has no cgroup of its own, since the load would then affect
 *   the whole node
 */
export function readLimits(name: string, pid: number): StressedContainer {
  const selfCgroups = readCgroups("self");
  const cgroups = [...readCgroups(pid)]
    .filter(([hierarchy, path]) => path !== "/" && selfCgroups.get(hierarchy) !== path)
    .map(([hierarchy, path]) => join(ROOT, hierarchy, path));
  if (cgroups.length === 0) {
    throw new UsageError(
      `${name} has no cgroup of its own, because cgroups can't be written here; for a remedy, run: flotilla doctor`,
    );
  }
  const find = (...files: string[]) => {
    const texts = cgroups
      .flatMap((dir) => files.map((file) => readOptional(join(dir, file))))
      .filter((text) => text !== undefined);
    return Number(texts[0]); // "max" becomes NaN
  };
  const limit = find("memory.max", "memory.limit_in_bytes");
  const used = find("memory.current", "memory.usage_in_bytes");
  return {
    name,
    cgroups,
    memoryBytes: Math.min(limit || totalmem(), totalmem()),
    usedBytes: used || 0,
  };
}

/**
 * Returns a process's cgroups by hierarchy: one per controller (cgroup v1), or a single one named
 * "" (cgroup v2).
 */
function readCgroups(pid: number | "self"): Map<string, string> {
  const lines = (readOptional(`/proc/${pid}/cgroup`) ?? "")
    .split("\n")
    .map((line) => line.split(":"));
  const version1 = lines.filter(([, names = ""]) =>
    names.split(",").some((name) => CONTROLLERS.includes(name)),
  );
  const used = version1.length > 0 ? version1 : lines.filter(([, names]) => names === "");
  return new Map(used.map(([, names = "", ...path]) => [names, path.join(":")]));
}

/**
 * Reads a file of /proc or of a cgroup. Returns undefined if this cgroup version has no such file,
 * or if the process or its cgroup is gone.
 */
const readOptional = (path: string): string | undefined =>
  unlessErrorCode(["ENOENT", "ESRCH", "ENODEV"], () => readFileSync(path, "utf8").trim());
