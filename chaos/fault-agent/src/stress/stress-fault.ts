import type { StressFault } from "@flotilla/rpc/control";
import type { StressedContainer, StressTask } from "@flotilla/rpc/control/agent";
import type { FaultDeps, RunningFault } from "../agent.ts";
import { spawnCpuStressor, spawnMemoryStressor } from "./stressors.ts";
import { Worker } from "./worker.ts";

/** The kernel counts CPU time in units of USER_HZ, which is 100 on all platforms that Node runs on. */
const TICKS_PER_S = 100;
const PAGE_BYTES = 4096;

/** Consumes CPU and memory in containers. Their limits apply, so workers may be OOM-killed. */
export async function startStressFault({ clock }: FaultDeps, task: StressTask): Promise<RunningFault> {
  const { fault } = task;
  if (!fault) throw new Error("the stress task has no fault");
  const repeat = <T>(count: number, make: () => T) => Array.from({ length: count }, make);
  const workers = task.containers.flatMap((container) => {
    const bytes = Math.floor(memoryOf(fault, container) / fault.memoryWorkers);
    return [
      ...repeat(fault.cpuWorkers, () => new Worker(clock, () => spawnCpuStressor(container), fault.cpuLoadPercent / 100)),
      ...repeat(fault.memoryWorkers, () => new Worker(clock, () => spawnMemoryStressor(container, bytes, fault.oomScoreAdj), 1)),
    ];
  });
  return {
    effect: () => effectOf(workers),
    async stop() {
      for (const worker of workers) worker.stop();
    },
  };
}

function memoryOf({ memoryBytes, memoryPercent }: StressFault, { memoryBytes: limit, usedBytes }: StressedContainer): number {
  if (memoryBytes > 0) return memoryBytes;
  return memoryPercent > 0 ? (limit * memoryPercent) / 100 : Math.max(0, limit - usedBytes);
}

function effectOf(workers: readonly Worker[]) {
  const usages = workers.map((worker) => worker.usage());
  const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
  const cpu_s = sum(usages.map(({ cpu_ticks }) => cpu_ticks)) / TICKS_PER_S;
  const memory_mb = Math.round((sum(usages.map(({ memory_pages }) => memory_pages)) * PAGE_BYTES) / 1e6);
  const kills = sum(workers.map((worker) => worker.kills));
  const parts = [
    `used ${cpu_s.toFixed(1)} s of CPU time`,
    ...(memory_mb > 0 ? [`holds ${memory_mb} MB of memory`] : []),
    ...(kills > 0 ? [`OOM-killed ${kills} times`] : []),
  ];
  const busy = usages.filter(({ cpu_ticks, memory_pages }) => cpu_ticks > 0 || memory_pages > 0).length;
  return { hits: busy + kills, text: parts.join(", ") };
}
