import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { type Clock, type Logger, waitFor } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import {
  isAlive,
  type ProcessId,
  readNamespaceId,
  readStat,
  signal,
} from "@flotilla/process/proc.ts";
import {
  allPids,
  cgroupProcesses,
  hasOtherRecord,
  inspect,
  isLabeled,
  nodeProcesses,
  readRecord,
  seesDirectory,
} from "@flotilla/supervisor";

const POLL_INTERVAL_MS = 50;
/**
 * How long to wait for killed processes to exit. A process that is blocked in the kernel, for
 * example on a dead network file system, doesn't even exit on SIGKILL.
 */
const EXIT_TIMEOUT_MS = 120_000;

export const entriesIn = (directory: string): string[] =>
  inspect(() => readdirSync(directory)) ?? [];
export const nodeNames = (layout: Layout): string[] => entriesIn(join(layout.state, "nodes"));

/**
 * Kills the processes that `find` returns until none remain, since a process may fork before it is
 * killed.
 * @throws Error if one survives
 */
export async function killAll(clock: Clock, find: () => ProcessId[]): Promise<void> {
  let alive: ProcessId[] = [];
  const polling = { timeoutMs: EXIT_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS };
  const areGone = await waitFor(clock, polling, () => {
    alive = alive.filter(isAlive);
    if (alive.length > 0) return false;

    alive = find().filter((id) => id.pid !== process.pid && isAlive(id));
    for (const id of alive) signal(id, "SIGKILL");
    return alive.length === 0;
  });
  if (!areGone) {
    throw new Error(`these processes can't be killed: ${alive.map(({ pid }) => pid).join(", ")}`);
  }
}

/** Finds flotillad with the commands that it is running, and the watchdog that would restart it. */
export function findDaemon(layout: Layout, log: Logger): ProcessId[] {
  const pids = allPids();
  const daemons = new Set(pids.filter((pid) => isDaemon(pid, layout.state)));
  const all = readStats(pids);
  return [
    ...readProcessRecords([join(layout.run, "watchdog.json")], log),
    ...all.filter(({ pid, session }) => daemons.has(pid) || daemons.has(session)),
  ];
}

function isDaemon(pid: number, state: string): boolean {
  const argv = inspect(() => readFileSync(`/proc/${pid}/cmdline`, "utf8"))?.split("\0") ?? [];
  const script = argv.slice(1).find((arg) => !arg.startsWith("-"));
  if (script === undefined || basename(script) !== "flotillad.mjs" || argv.includes("--remove")) {
    return false;
  }
  const path = argv.find((arg) => arg.startsWith("--state-dir="))?.slice("--state-dir=".length);
  return path !== undefined && seesDirectory(pid, path, state);
}

/** Finds the processes that flotillad started, by their record files or their owner labels. */
export function findSupervised(layout: Layout, log: Logger): ProcessId[] {
  const initDirectory = join(layout.namespaces, "processes");
  const directories = [
    layout.run,
    layout.namespaces,
    initDirectory,
    ...nodeNames(layout).map((name) => layout.node(name).run),
  ];
  const files = directories.flatMap((directory) =>
    entriesIn(directory)
      .filter((name) => name.endsWith(".json"))
      .map((name) => join(directory, name)),
  );
  const labeled = allPids().filter((pid) => isLabeled(pid, layout.state));
  return [...readProcessRecords(files, log), ...readStats(labeled)];
}

/** Reads the status of each of these processes that still exists. */
const readStats = (pids: readonly number[]) =>
  pids.map((pid) => readStat(pid)).filter((stat) => stat !== undefined);

function readProcessRecords(files: readonly string[], log: Logger): ProcessId[] {
  const records: ProcessId[] = [];
  for (const file of files) {
    try {
      const record = readRecord(file);
      if (record && !hasOtherRecord(record.pid, file)) records.push(record);
    } catch (error) {
      log.debug("could not read a process record", { file, error });
    }
  }
  return records;
}

/**
 * Finds the processes in the cluster's network namespaces and cgroups: containers, and shells on
 * its nodes. Call it before anything is killed, because a pod's namespace can only be identified
 * while its pause process runs. The result finds them again later.
 */
export function findInNamespaces(
  layout: Layout,
  supervised: readonly ProcessId[],
): () => ProcessId[] {
  const pods = nodeNames(layout).flatMap((name) => nodeProcesses(undefined, layout.node(name).cri));

  // Without root, the namespaces are only mounted in the mount namespace of the cluster's own
  // processes.
  const roots = ["", ...supervised.filter(isAlive).map(({ pid }) => `/proc/${pid}/root`)];
  const files = entriesIn(layout.namespaces).filter((name) => name.endsWith(".net"));
  const networks = new Set(
    roots.flatMap((root) =>
      files
        .map((name) => networkAt(root + join(layout.namespaces, name)))
        .filter((network) => network !== undefined),
    ),
  );
  for (const pid of ["self", 1] as const) networks.delete(readNamespaceId(pid, "net") ?? "");

  const inNetworks = () =>
    allPids()
      .map((pid) => (networks.has(readNamespaceId(pid, "net") ?? "") ? readStat(pid) : undefined))
      .filter((stat) => stat !== undefined);
  // The kernel reuses the inode numbers of deleted namespaces, so these must not be cached.
  const found = [...pods, ...inNetworks()];

  return () => [
    ...found,
    ...nodeNames(layout).flatMap((name) =>
      nodeProcesses(networkAt(join(layout.namespaces, `${name}.net`)), layout.node(name).cri),
    ),
    ...cgroupProcesses(layout.scope ?? layout.cgroup),
  ];
}

/**
 * Identifies the network namespace that is mounted on a file. After a reboot it is an ordinary
 * file, and the result is undefined.
 */
function networkAt(file: string): string | undefined {
  const stat = inspect(() => statSync(file));
  return stat && stat.dev === statSync("/proc/self/ns/net").dev ? `net:[${stat.ino}]` : undefined;
}
