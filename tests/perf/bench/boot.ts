// Measures the time from `flotilla up` until six nodes are Ready and cluster DNS responds, and the CPU time and memory of all processes.
// Single-node upstream Kubernetes is measured in the same run if its binaries exist: `boot 3 upstream` builds them.
import { rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { TestCluster } from "../../support/cluster.ts";
import { ROOT } from "../../support/run.ts";
import { median, round, timed_s } from "./measure.ts";
import { bootUpstream, missingForNode } from "./upstream-cluster.ts";
import { buildClusterBinaries, hasClusterBinaries } from "./upstream-programs.ts";
import { clusterUsage, total } from "./usage.ts";

/** By this time, components have written their V8 compile cache. */
const CACHE_WRITTEN_MS = 26_000;
const BINARIES_DIR = join(homedir(), ".cache/flotilla-conformance");

interface Start {
  boot_s: number;
  cpu_s: number;
  memory_mb: number;
  processes: number;
}

export default async function boot([runs = "3", upstream]: string[]): Promise<Record<string, unknown>> {
  // The first start after a build has to compile everything.
  rmSync(join(ROOT, "dist/.compile-cache"), { recursive: true, force: true });
  const first = await start("bench-boot-first", CACHE_WRITTEN_MS);
  const starts: Start[] = [];
  for (let i = 0; i < Number(runs); i++) starts.push(await start(`bench-boot${i}`, 5_000));
  const boot_s = median(starts.map((one) => one.boot_s));
  const real_s = await realNode(upstream === "upstream");
  return {
    runs: starts.length,
    boot_s: round(boot_s),
    boot_s_all: starts.map((one) => round(one.boot_s)),
    first_boot_s: round(first.boot_s),
    ...(typeof real_s === "number"
      ? { upstream_node_s: round(real_s), ratio: round(boot_s / real_s), goal_ratio: 0.5 }
      : { upstream_node: real_s }),
    cpu_s: round(median(starts.map((one) => one.cpu_s)), 1),
    processes: first.processes,
    memory_mb: round(median(starts.map((one) => one.memory_mb)), 0),
  };
}

/** @param settle_ms time after the start, at whose end the memory is measured */
async function start(name: string, settle_ms: number): Promise<Start> {
  const cluster = new TestCluster(name);
  try {
    const boot_s = await timed_s(() => cluster.flotilla(["up"]));
    const cpu_s = total(clusterUsage(cluster), "cpu_s");
    await new Promise((resolve) => setTimeout(resolve, settle_ms));
    const usages = clusterUsage(cluster);
    return { boot_s, cpu_s, memory_mb: total(usages, "memory_mb"), processes: usages.length };
  } finally {
    await cluster.destroy();
  }
}

/** Returns the seconds that a real node takes to start, or why it can't be measured here. */
async function realNode(build: boolean): Promise<number | string> {
  const missing = await missingForNode();
  if (missing.length > 0) return `not measured, because there is no ${missing.join(", ")}`;
  if (build) await buildClusterBinaries(BINARIES_DIR, console.error);
  if (!hasClusterBinaries(BINARIES_DIR)) return "not measured, because its programs are not built: npm run bench -- boot 3 upstream";
  return bootUpstream(BINARIES_DIR);
}
