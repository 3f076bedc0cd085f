import { type Dirent, lstatSync, readdirSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { ok, run } from "../../../support/run.ts";
import type { HeapStats } from "./collections.ts";
import type { Reading, Unit } from "./growth.ts";
import { type ClusterProcess, findProcesses } from "./processes.ts";

const HEAP_CHILD = fileURLToPath(new URL("heap-child.ts", import.meta.url));
/**
 * Directories up to this depth are counted separately, such as
 * `nodes/worker1/var/lib/kubelet/pods`.
 */
const MAX_DEPTH = 6;
const BLOCK_BYTES = 512;
/** Without these, a run that finds no leak would prove nothing. */
const COMPONENTS = [
  "etcd",
  "apiserver",
  "scheduler",
  "controller-manager",
  "kubelet",
  "container-runtime",
  "kube-proxy",
  "dns",
];

export interface Census {
  readings: Reading[];
  /** The objects of each component. */
  heaps: Map<string, HeapStats>;
}

/**
 * Counts everything that could grow with a cluster's history.
 * @param dirs the directories whose files are counted, filled by the first call. Directories
 *   created later count toward their parent.
 * @param withCollections whether to also list the large in-memory collections of each process
 * @throws Error if no process of a component could be measured
 */
export async function sampleResources(
  home: string,
  dirs: Set<string>,
  withCollections: boolean,
): Promise<Census> {
  const readings: Reading[] = [];
  const record = (what: string, unit: Unit, value: number) => readings.push({ what, unit, value });

  const heaps = await measureHeaps(findProcesses(home), withCollections);
  // Processes that have exited in the meantime, such as CLI commands, are skipped.
  const all = findProcesses(home).map((one) =>
    heaps.has(one.pid) ? one : { ...one, name: undefined },
  );
  const missing = COMPONENTS.filter(
    (each) => !all.some(({ name }) => name?.startsWith(`${each}@`)),
  );
  if (missing.length > 0) throw new Error(`could not measure ${missing.join(", ")}`);

  // A restarted component is a new process and starts a new series.
  const getName = ({ name, pid }: ClusterProcess) => `${name} (${pid})`;
  for (const one of all) {
    const heap = heaps.get(one.pid);
    if (!heap) continue;
    record(getName(one), "heap", heap.heapBytes);
    record(getName(one), "buffers", heap.bufferBytes);
    record(getName(one), "resident memory", one.residentBytes);
    if (!isApiServer(one)) record(getName(one), "descriptors", one.descriptors);
    record(getName(one), "threads", one.threads);
  }

  // A client that reconnects may reach another API server, so only their sum says whether
  // connections are left behind.
  const ofApiServers = all.filter(isApiServer).map(({ descriptors }) => descriptors);
  record(
    "all API servers",
    "descriptors",
    ofApiServers.reduce((sum, count) => sum + count, 0),
  );

  record("cluster", "processes", all.length);
  record("cluster", "network namespaces", new Set(all.map(({ network }) => network)).size);
  for (const [node, one] of byNamespace(all, "network")) {
    for (const [unit, count] of await kernelObjects(one.pid)) record(node, unit, count);
  }
  for (const [node, one] of byNamespace(all, "mounts")) {
    record(node, "mounts", countLines(`/proc/${one.pid}/mountinfo`));
  }
  record("cluster", "cgroups", countDirs("/sys/fs/cgroup", `flotilla-${basename(home)}-`));
  for (const [dir, { files, bytes }] of countFiles(home, dirs)) {
    record(dir, "files", files);
    // The images of the nodes' disks hold the files that are counted below nodes/.
    if (dir !== "disks") record(dir, "disk space", bytes);
  }

  const named = all
    .filter(({ pid }) => heaps.has(pid))
    .map((one) => [getName(one), heaps.get(one.pid)!] as const);
  return { readings, heaps: new Map(named) };
}

const isApiServer = ({ name }: ClusterProcess): boolean => name?.startsWith("apiserver@") ?? false;

/**
 * Queries all Node.js processes of the cluster, one at a time: a process is blocked meanwhile, and
 * for longer if several compete for the CPUs.
 */
async function measureHeaps(
  all: readonly ClusterProcess[],
  withCollections: boolean,
): Promise<Map<number, HeapStats>> {
  const components = all.filter(({ name }) => name);
  const groups = [...Map.groupBy(components, ({ network }) => network).values()];
  const options = withCollections ? ["--collections"] : [];

  const responses: string[] = [];
  for (const group of groups) {
    const pids = group.map(({ pid }) => String(pid));
    const child = ["-t", pids[0]!, "-n", process.execPath, HEAP_CHILD, ...options, ...pids];
    responses.push((await run("nsenter", child, { timeoutMs: 300_000 })).stdout);
  }

  const lines = responses.join("").split("\n").filter(Boolean);
  return new Map(
    lines.map((line) => JSON.parse(line) as HeapStats).map((stats) => [stats.pid, stats]),
  );
}

/** Returns one component per namespace, labeled with its node. Pod namespaces are ephemeral. */
function byNamespace(
  all: readonly ClusterProcess[],
  kind: "network" | "mounts",
): [string, ClusterProcess][] {
  const groups = Map.groupBy(
    all.filter(({ name }) => name),
    (one) => one[kind],
  );
  return [...groups].map(([namespace, members]) => {
    // The name of a node's agent doesn't include the node.
    const node = members.map(({ name }) => name?.split("@")[1]).find(Boolean);
    return [`${node ?? "host"} (${namespace})`, members[0]!];
  });
}

const COUNTS = [
  ["links", "ip -o link | wc -l"],
  ["routes", "ip route show table all | wc -l"],
  ["routing rules", "ip rule | wc -l"],
  // Rules and the elements of sets are separated by lines or commas.
  ["packet filter rules", "nft list ruleset | tr ',' '\\n' | wc -l"],
] as const satisfies [Unit, string][];

async function kernelObjects(pid: number): Promise<[Unit, number][]> {
  const text = await ok("nsenter", [
    "-t",
    String(pid),
    "-n",
    "sh",
    "-c",
    COUNTS.map(([, command]) => command).join("; "),
  ]);
  return text
    .trim()
    .split("\n")
    .map((line, i) => [COUNTS[i]![0], Number(line)]);
}

const countLines = (file: string): number => readFileSync(file, "utf8").split("\n").length - 1;

/** Recursively counts the directories with this name prefix and their subdirectories. */
const countDirs = (path: string, namePrefix: string): number =>
  listEntries(path)
    .filter((entry) => entry.isDirectory())
    .map(({ name }) =>
      name.startsWith(namePrefix)
        ? 1 + countDirs(join(path, name), "")
        : countDirs(join(path, name), namePrefix),
    )
    .reduce((sum, count) => sum + count, 0);

/**
 * Counts the entries in the cluster's state directory and their disk usage, grouped by directory.
 */
function countFiles(
  home: string,
  dirs: Set<string>,
): Map<string, { files: number; bytes: number }> {
  const counts = new Map<string, { files: number; bytes: number }>();
  const isFirst = dirs.size === 0;
  const walk = (dir: string, depth: number, above: string) => {
    const path = relative(home, dir) || ".";
    if (isFirst && depth <= MAX_DEPTH) dirs.add(path);
    const owner = dirs.has(path) ? path : above;
    const count = counts.get(owner) ?? { files: 0, bytes: 0 };
    counts.set(owner, count);
    for (const entry of listEntries(dir)) {
      count.files += 1;
      if (entry.isDirectory()) {
        walk(join(dir, entry.name), depth + 1, owner);
      } else {
        count.bytes +=
          (lstatSync(join(dir, entry.name), { throwIfNoEntry: false })?.blocks ?? 0) * BLOCK_BYTES;
      }
    }
  };
  walk(home, 0, ".");
  return counts;
}

function listEntries(dir: string): Dirent[] {
  try {
    return readdirSync(dir, { withFileTypes: true });
  } catch {
    return []; // it was removed meanwhile
  }
}
