import type { StressFault } from "@flotilla/rpc/control";
import type { StressedContainer, StressTask } from "@flotilla/rpc/control/agent";
import type { FaultDeps, RunningFault } from "../agent.ts";
import { spawnCpuStressor, spawnMemoryStressor } from "./stressors.ts";
import { Worker } from "./worker.ts";

/**
 * The kernel counts CPU time in units of USER_HZ, which is 100 on all platforms that Node runs on.
 */
const TICKS_PER_SECOND = 100;
const PAGE_BYTES = 4096;

/** Consumes CPU and memory in containers. Their limits apply, so workers may be OOM-killed. */
export async function startStressFault(
  { clock }: FaultDeps,
  task: StressTask,
): Promise<RunningFault> {
  const { fault } = task;
  if (!fault) throw new Error("the stress task has no fault");
  const repeat = <T>(count: number, make: () => T) => Array.from({ length: count }, make);
  const workers = task.containers.flatMap((container) => {
    const bytes = Math.floor(computeMemoryBytes(fault, container) / fault.memoryWorkers);
    return [
      ...repeat(
        fault.cpuWorkers,
        () => new Worker(clock, () => spawnCpuStressor(container), fault.cpuLoadPercent / 100),
      ),
      ...repeat(
        fault.memoryWorkers,
        () => new Worker(clock, () => spawnMemoryStressor(container, bytes, fault.oomScoreAdj), 1),
      ),
    ];
  });
  return {
    effect: () => measureEffect(workers),
    async stop() {
      for (const worker of workers) worker.stop();
    },
  };
}

function computeMemoryBytes(
  { memoryBytes, memoryPercent }: StressFault,
  { memoryBytes: limit, usedBytes }: StressedContainer,
): number {
  if (memoryBytes > 0) return memoryBytes;
  return memoryPercent > 0 ? (limit * memoryPercent) / 100 : Math.max(0, limit - usedBytes);
}

function measureEffect(workers: readonly Worker[]) {
  const usages = workers.map((worker) => worker.usage());
  const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
  const cpuSeconds = sum(usages.map(({ cpuTicks }) => cpuTicks)) / TICKS_PER_SECOND;
  const memoryMb = Math.round(
    (sum(usages.map(({ memoryPages }) => memoryPages)) * PAGE_BYTES) / 1e6,
  );
  const kills = sum(workers.map((worker) => worker.kills));
  const parts = [
    `used ${cpuSeconds.toFixed(1)} s of CPU time`,
    ...(memoryMb > 0 ? [`holds ${memoryMb} MB of memory`] : []),
    ...(kills > 0 ? [`OOM-killed ${kills} times`] : []),
  ];
  const busy = usages.filter(({ cpuTicks, memoryPages }) => cpuTicks > 0 || memoryPages > 0).length;
  return { hits: busy + kills, text: parts.join(", ") };
}
