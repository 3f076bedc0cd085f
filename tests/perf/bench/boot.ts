// Measures the time from `flotilla up` until six nodes are Ready and cluster DNS responds, and the
// CPU time and memory of all processes. Single-node upstream Kubernetes is measured in the same run
// if its binaries exist: `boot 3 upstream` builds them.
import { homedir } from "node:os";
import { join } from "node:path";
import { TestCluster } from "../../support/cluster.ts";
import { median, round, timedSeconds } from "./measure.ts";
import { bootUpstream, missingForNode } from "./upstream-cluster.ts";
import { buildClusterBinaries, hasClusterBinaries } from "./upstream-programs.ts";
import { clusterUsage, total } from "./usage.ts";

/** The time after the start at which the memory is measured. */
const SETTLE_MS = 5_000;
const BINARIES_DIR = join(homedir(), ".cache/flotilla-conformance");

interface Start {
  bootSeconds: number;
  cpuSeconds: number;
  memoryMb: number;
  processes: number;
}

export default async function boot([runs = "3", upstream]: string[]): Promise<
  Record<string, unknown>
> {
  const first = await start("bench-boot-first");
  const starts: Start[] = [];
  for (let i = 0; i < Number(runs); i++) starts.push(await start(`bench-boot${i}`));
  const bootSeconds = median(starts.map((one) => one.bootSeconds));
  const realSeconds = await realNode(upstream === "upstream");
  return {
    runs: starts.length,
    bootSeconds: round(bootSeconds),
    bootSecondsAll: starts.map((one) => round(one.bootSeconds)),
    firstBootSeconds: round(first.bootSeconds),
    ...(typeof realSeconds === "number"
      ? {
          upstreamNodeSeconds: round(realSeconds),
          ratio: round(bootSeconds / realSeconds),
        }
      : { upstreamNode: realSeconds }),
    cpuSeconds: round(median(starts.map((one) => one.cpuSeconds)), 1),
    processes: first.processes,
    memoryMb: round(median(starts.map((one) => one.memoryMb)), 0),
  };
}

async function start(name: string): Promise<Start> {
  const cluster = new TestCluster(name);
  try {
    const bootSeconds = await timedSeconds(() => cluster.flotilla(["up"]));
    const cpuSeconds = total(clusterUsage(cluster), "cpuSeconds");
    await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
    const usages = clusterUsage(cluster);
    return {
      bootSeconds,
      cpuSeconds,
      memoryMb: total(usages, "memoryMb"),
      processes: usages.length,
    };
  } finally {
    await cluster.destroy();
  }
}

/** Returns the seconds that a real node takes to start, or why it can't be measured here. */
async function realNode(build: boolean): Promise<number | string> {
  const missing = await missingForNode();
  if (missing.length > 0) return `not measured, because there is no ${missing.join(", ")}`;
  if (build) await buildClusterBinaries(BINARIES_DIR, console.error);
  if (!hasClusterBinaries(BINARIES_DIR))
    return "not measured, because its programs are not built: npm run bench -- boot 3 upstream";
  return bootUpstream(BINARIES_DIR);
}
