// Measures the CPU time and memory of each component in a new, idle six-node cluster.
import { TestCluster } from "../../support/cluster.ts";
import { round } from "./measure.ts";
import { clusterUsage, total, type Usage } from "./usage.ts";

/** Time for startup work to finish, such as acquiring leases and writing caches. */
const WARMUP_SECONDS = 30;

export default async function idle(args: string[]): Promise<Record<string, unknown>> {
  const seconds = Number(args[0] ?? 60);
  const cluster = new TestCluster("bench-idle");

  try {
    await cluster.flotilla(["up"]);
    const ready = clusterUsage(cluster);
    await pause(WARMUP_SECONDS);

    const before = clusterUsage(cluster);
    const fromMs = performance.now();
    await pause(seconds);
    const after = clusterUsage(cluster);
    const tookSeconds = (performance.now() - fromMs) / 1000;

    const used = after.map((usage) => ({
      ...usage,
      cpuSeconds: usage.cpuSeconds - (before.find(({ pid }) => pid === usage.pid)?.cpuSeconds ?? 0),
    }));
    return {
      seconds,
      cores: round(total(used, "cpuSeconds") / tookSeconds, 3),
      memoryMb: round(total(after, "memoryMb"), 0),
      cpuSecondsUntilReady: round(total(ready, "cpuSeconds"), 1),
      processes: after.length,
      components: byComponent(used, ready, tookSeconds),
    };
  } finally {
    await cluster.destroy();
  }
}

function byComponent(
  used: readonly Usage[],
  ready: readonly Usage[],
  tookSeconds: number,
): Record<string, unknown> {
  const groups = Map.groupBy(used, ({ component }) => component);
  return Object.fromEntries(
    [...groups].map(([component, usages]) => [
      component,
      {
        processes: usages.length,
        millicores: round((total(usages, "cpuSeconds") / tookSeconds) * 1000, 1),
        memoryMb: round(total(usages, "memoryMb"), 0),
        cpuSecondsUntilReady: round(
          total(
            ready.filter((usage) => usage.component === component),
            "cpuSeconds",
          ),
          1,
        ),
      },
    ]),
  );
}

const pause = (seconds: number) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));
