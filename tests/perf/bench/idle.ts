// Measures the CPU time and memory of each component in a new, idle six-node cluster.
import { TestCluster } from "../../support/cluster.ts";
import { round } from "./measure.ts";
import { clusterUsage, total, type Usage } from "./usage.ts";

/** Time for startup work to finish, such as acquiring leases and writing caches. */
const WARMUP_S = 30;

export default async function idle(args: string[]): Promise<Record<string, unknown>> {
  const seconds = Number(args[0] ?? 60);
  const cluster = new TestCluster("bench-idle");
  try {
    await cluster.flotilla(["up"]);
    const ready = clusterUsage(cluster);
    await pause(WARMUP_S);
    const before = clusterUsage(cluster);
    const from_ms = performance.now();
    await pause(seconds);
    const after = clusterUsage(cluster);
    const took_s = (performance.now() - from_ms) / 1000;
    const used = after.map((usage) => ({ ...usage, cpu_s: usage.cpu_s - (before.find(({ pid }) => pid === usage.pid)?.cpu_s ?? 0) }));
    return {
      seconds,
      cores: round(total(used, "cpu_s") / took_s, 3),
      goal_cores: 0.1,
      memory_mb: round(total(after, "memory_mb"), 0),
      goal_mb: 900,
      cpu_s_until_ready: round(total(ready, "cpu_s"), 1),
      processes: after.length,
      components: byComponent(used, ready, took_s),
    };
  } finally {
    await cluster.destroy();
  }
}

function byComponent(used: readonly Usage[], ready: readonly Usage[], took_s: number): Record<string, unknown> {
  const groups = Map.groupBy(used, ({ component }) => component);
  return Object.fromEntries(
    [...groups].map(([component, usages]) => [
      component,
      {
        processes: usages.length,
        millicores: round((total(usages, "cpu_s") / took_s) * 1000, 1),
        memory_mb: round(total(usages, "memory_mb"), 0),
        cpu_s_until_ready: round(
          total(
            ready.filter((usage) => usage.component === component),
            "cpu_s",
          ),
          1,
        ),
      },
    ]),
  );
}

const pause = (seconds: number) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));
