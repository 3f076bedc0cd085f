import { readFileSync } from "node:fs";
import { totalmem } from "node:os";
import { join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import type { StressedContainer } from "@flotilla/rpc/control/agent";

const ROOT = "/sys/fs/cgroup";
const CONTROLLERS = ["cpu", "cpuacct", "memory"];

/**
 * Finds the cgroups of a container by one of its processes, and its memory limit.
 * @throws UsageError if the container has no cgroup of its own. Its load would hit the whole machine then
 */
export function limitsOf(name: string, pid: number): StressedContainer {
  const own = groupsOf("self");
  const cgroups = [...groupsOf(pid)].flatMap(([hierarchy, path]) =>
    path === "/" || own.get(hierarchy) === path ? [] : [join(ROOT, hierarchy, path)],
  );
  if (cgroups.length === 0)
    throw new UsageError(`${name} has no cgroup of its own, because cgroups can't be written here; run Flotilla as root`);
  const find = (...files: string[]) => {
    const texts = cgroups.flatMap((folder) => files.flatMap((file) => readOr(join(folder, file)) ?? []));
    return Number(texts[0]); // "max" becomes NaN
  };
  const limit = find("memory.max", "memory.limit_in_bytes");
  const used = find("memory.current", "memory.usage_in_bytes");
  return { name, cgroups, memoryBytes: Math.min(limit || totalmem(), totalmem()), usedBytes: used || 0 };
}

/** The cgroups of a process by hierarchy: one for each controller (version 1), or a single one for all (version 2), whose name is "". */
function groupsOf(pid: number | "self"): Map<string, string> {
  const lines = (readOr(`/proc/${pid}/cgroup`) ?? "").split("\n").map((line) => line.split(":"));
  const version1 = lines.filter(([, names = ""]) => names.split(",").some((name) => CONTROLLERS.includes(name)));
  const used = version1.length > 0 ? version1 : lines.filter(([, names]) => names === "");
  return new Map(used.map(([, names = "", ...path]) => [names, path.join(":")]));
}

/** Returns undefined if this version of cgroups has no such file, or if the process or its cgroup has just ended. */
const readOr = (path: string): string | undefined =>
  unlessErrorCode(["ENOENT", "ESRCH", "ENODEV"], () => readFileSync(path, "utf8").trim());
