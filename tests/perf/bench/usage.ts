import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { clusterLayout } from "@flotilla/cluster-spec";
import type { TestCluster } from "../../support/cluster.ts";

/** Resources that one process of a cluster has used. */
export interface Usage {
  pid: string;
  /**
   * The name of its bundle, or "other" for processes that are not Node, such as the shells that
   * start containers and the pause processes of pods.
   */
  component: string;
  /** CPU time of the process and its exited children. */
  cpuSeconds: number;
  /** Proportional set size. A page that n processes share counts as one nth for each. */
  memoryMb: number;
}

/** Linux always reports CPU time in hundredths of a second. */
const TICKS_PER_SECOND = 100;

/**
 * Returns the usage of every process that is in the cluster's cgroup, or whose command line
 * contains its directory.
 */
export const clusterUsage = ({ home, stateDir, name }: TestCluster): Usage[] =>
  processUsage(home, clusterLayout(join(stateDir, name)).cgroup);

/**
 * Returns the usage of every process whose command line contains the path, or that is in the
 * cgroup.
 */
export function processUsage(path: string, cgroup?: string): Usage[] {
  const belongs = (pid: string) =>
    readArgv(pid).some((arg) => arg.includes(path)) ||
    (cgroup !== undefined && readFileSync(`/proc/${pid}/cgroup`, "utf8").includes(`/${cgroup}/`));

  return readdirSync("/proc")
    .filter((pid) => /^\d+$/.test(pid) && unlessExited(() => belongs(pid)))
    .map(readUsage)
    .filter((usage) => usage !== undefined);
}

/** Returns the usage of one process, or undefined if it has exited. */
export function readUsage(pid: string): Usage | undefined {
  return unlessExited(() => {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    // The fields utime, stime, cutime and cstime are the 14th to 17th in proc(5). The second
    // field, in brackets, may contain spaces.
    const ticks = stat
      .slice(stat.lastIndexOf(")") + 2)
      .split(" ")
      .slice(11, 15)
      .map(Number);
    const pssKb = Number(
      /^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))?.[1] ?? 0,
    );

    return {
      pid,
      component: findBundle(readArgv(pid)) ?? "other",
      cpuSeconds: ticks.reduce((sum, n) => sum + n, 0) / TICKS_PER_SECOND,
      memoryMb: pssKb / 1024,
    };
  });
}

const readArgv = (pid: string): string[] =>
  readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");

const unlessExited = <T>(read: () => T): T | undefined =>
  unlessErrorCode(["ENOENT", "ESRCH", "EACCES"], read);

/** Returns the bundle that a command line runs. Static pods call Node.js by their own name. */
export function findBundle(argv: readonly string[]): string | undefined {
  const script = argv.slice(1).find((arg) => !arg.startsWith("-"));
  return script?.endsWith(".mjs") ? basename(script, ".mjs") : undefined;
}

export const total = (usages: readonly Usage[], of: "cpuSeconds" | "memoryMb"): number =>
  usages.reduce((sum, usage) => sum + usage[of], 0);
