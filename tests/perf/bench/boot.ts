// Measures the time from `flotilla up` until six nodes are Ready and cluster DNS responds, and the
// CPU time and memory of all processes.
//   npm run bench -- boot [RUNS [upstream]]
// With "upstream", each run is followed by one with upstream's components. That needs micromamba.
import { setTimeout as sleep } from "node:timers/promises";
import { TestCluster } from "../../support/cluster.ts";
import { CURRENT_RELEASE, fetchRelease } from "../../support/releases.ts";
import { medians, round, timedSeconds } from "./measure.ts";
import { clusterUsage, total } from "./usage.ts";

/** The time after the start at which the memory is measured. */
const SETTLE_MS = 5_000;

interface Start {
  bootSeconds: number;
  cpuSeconds: number;
  memoryMb: number;
  processes: number;
}

export default async function boot([runs = "3", reference]: string[]) {
  if (!/^[1-9]\d*$/.test(runs) || ![undefined, "upstream"].includes(reference)) {
    throw new Error("usage: npm run bench -- boot [RUNS [upstream]]");
  }
  const release = reference && (await fetchRelease(CURRENT_RELEASE));

  const first = await start([]);
  const starts: Record<"ours" | "upstream", Start[]> = { ours: [], upstream: [] };
  for (let i = 0; i < Number(runs); i++) {
    starts.ours.push(await start([]));
    if (release) starts.upstream.push(await start(["--upstream", release]));
  }

  const ours = medians(starts.ours);
  const result = { runs: Number(runs), firstBootSeconds: first.bootSeconds, ours };
  if (!release) return result;

  const upstream = { version: CURRENT_RELEASE, ...medians(starts.upstream) };
  const ratios = {
    time: round(ours.bootSeconds / upstream.bootSeconds),
    memory: round(ours.memoryMb / upstream.memoryMb),
  };
  return { ...result, upstream, ratios };
}

async function start(flags: string[]): Promise<Start> {
  const cluster = new TestCluster("bench-boot");

  try {
    const bootSeconds = await timedSeconds(() => cluster.flotilla(["up", ...flags]));
    const cpuSeconds = total(clusterUsage(cluster), "cpuSeconds");

    await sleep(SETTLE_MS);
    const usages = clusterUsage(cluster);
    return {
      bootSeconds: round(bootSeconds),
      cpuSeconds: round(cpuSeconds, 1),
      memoryMb: round(total(usages, "memoryMb"), 0),
      processes: usages.length,
    };
  } finally {
    await cluster.destroy();
  }
}
