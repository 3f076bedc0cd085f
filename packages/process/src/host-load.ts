import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import type { Clock, Timer } from "@flotilla/base";

const SAMPLE_MS = 200;
/**
 * The host counts as busy if the median number of runnable processes per core exceeds this.
 * Measurements then reflect the host more than the cluster. On two cores, a cluster under test has
 * a median of 3 by itself.
 */
export const BUSY_PER_CORE = 6;

/** The CPU load of the host. */
export interface LoadSummary {
  cores: number;
  /** The median number of runnable processes per core. */
  perCore: number;
  /** The maximum of the same. */
  peakPerCore: number;
  /** The worst timer delay in this process. */
  lateMs: number;
  isBusy: boolean;
}

/** The source of CPU statistics. */
export interface CpuStats {
  cores: number;
  /** The current number of runnable processes, excluding the caller. */
  runnable: () => number;
}

export const hostCpus: CpuStats = {
  // Marked pure, so that browser bundles can tree-shake it.
  cores: /* @__PURE__ */ availableParallelism(),
  // The fourth field is "running/all", as proc(5) describes it.
  runnable: () => Number(/ (\d+)\/\d+ /.exec(readFileSync("/proc/loadavg", "utf8"))?.[1] ?? 1) - 1,
};

/** Samples the host's CPU load from construction until `stop`. */
export class HostLoad {
  private readonly clock: Clock;
  private readonly cpus: CpuStats;
  private readonly samplesMax: number;
  private readonly samples: { perCore: number; lateMs: number }[] = [];
  private timer: Timer;
  /** The number of active `suspend` calls. */
  private suspensions = 0;

  /** @param lastMs the length of a sliding window; by default all samples count */
  constructor(clock: Clock, cpus: CpuStats = hostCpus, lastMs = Number.POSITIVE_INFINITY) {
    this.samplesMax = lastMs / SAMPLE_MS;
    this.clock = clock;
    this.cpus = cpus;
    this.timer = this.next();
  }

  /**
   * Suspends sampling until the returned function is called, while the measurement itself needs the
   * CPU.
   */
  suspend(): () => void {
    this.suspensions++;
    let isResumed = false;
    return () => {
      if (!isResumed) this.suspensions--;
      isResumed = true;
    };
  }

  summary(): LoadSummary {
    const { cores } = this.cpus;
    const sorted = this.samples.map(({ perCore }) => perCore).sort((a, b) => a - b);
    const perCore = sorted[sorted.length >> 1] ?? 0;
    const lateMs = Math.max(0, ...this.samples.map((sample) => sample.lateMs));
    return {
      cores,
      perCore,
      peakPerCore: sorted.at(-1) ?? 0,
      lateMs,
      isBusy: perCore > BUSY_PER_CORE,
    };
  }

  stop(): void {
    this.timer.cancel();
  }

  private next(): Timer {
    const dueMs = this.clock.monotonic() + SAMPLE_MS;
    return this.clock.setTimeout(() => {
      const lateMs = Math.max(0, this.clock.monotonic() - dueMs);
      if (this.suspensions === 0) {
        this.samples.push({ perCore: this.cpus.runnable() / this.cpus.cores, lateMs });
      }
      if (this.samples.length > this.samplesMax) this.samples.shift();
      this.timer = this.next();
    }, SAMPLE_MS);
  }
}

/** Formats a summary for humans. */
export const loadText = ({ cores, perCore, peakPerCore, lateMs }: LoadSummary): string =>
  `on each of its ${cores} cores, ${round(perCore)} processes were runnable (peak ${round(peakPerCore)}), and timers fired up to ${Math.round(lateMs)} ms late`;

const round = (value: number): string => String(Math.round(value * 10) / 10);
