// Helpers for the API benchmarks: load generation, statistics, and the server's CPU time and
// memory.
import { readFileSync } from "node:fs";
import { percentile, round } from "./measure.ts";

/** The resolution of Linux's per-process CPU accounting. */
const TICK_MS = 10;

/** Returns the user and system time of all these processes together. */
export function cpuMs(pids: readonly number[]): number {
  let ticks = 0;
  for (const pid of pids) {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]!.split(" ");
    ticks += Number(fields[11]) + Number(fields[12]);
  }
  return ticks * TICK_MS;
}

export const memoryMb = (pid: number): number =>
  Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))![1]) / 1024;

export interface Load {
  workers: number;
  seconds: number;
  /** Stop after this many calls, even if the time has not passed. */
  calls?: number;
  /** Processes whose CPU time is counted. */
  pids: readonly number[];
}

export interface Measured {
  count: number;
  cpuMs: number;
  tookMs: number[];
  seconds: number;
}

/**
 * Makes calls with `workers` in parallel until the time has passed or the number of calls is
 * reached.
 */
export async function load(
  call: (n: number) => Promise<unknown>,
  options: Load,
): Promise<Measured> {
  const { workers, seconds, calls = Number.POSITIVE_INFINITY, pids } = options;
  const cpuBeforeMs = cpuMs(pids);
  const started = performance.now();
  const tookMs: number[] = [];
  let next = 0;
  const worker = async () => {
    while (next < calls && performance.now() - started < seconds * 1000) {
      const from = performance.now();
      await call(next++);
      tookMs.push(performance.now() - from);
    }
  };
  await Promise.all(Array.from({ length: workers }, worker));
  return {
    count: next,
    tookMs,
    seconds: (performance.now() - started) / 1000,
    cpuMs: cpuMs(pids) - cpuBeforeMs,
  };
}

/**
 * Computes the statistics. `cpuMs` is the server's CPU time per request, which is meaningful even
 * on a busy host.
 */
export function figures({ tookMs, seconds, cpuMs }: Measured): Record<string, number> {
  return {
    perSecond: round(tookMs.length / seconds, 0),
    p50Ms: round(percentile(tookMs, 0.5)),
    p99Ms: round(percentile(tookMs, 0.99)),
    cpuMs: round(cpuMs / tookMs.length, 3),
  };
}
