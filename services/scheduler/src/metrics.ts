import { registerProcessMetrics } from "@flotilla/process/process-metrics.ts";
import { Counter, exponentialBuckets, Gauge, Histogram, Registry } from "prom-client";

export interface SchedulerMetrics {
  registry: Registry;
  algorithm: Histogram;
  /** Records one scheduling attempt. A successful one includes the binding. */
  attempted(
    profile: string,
    result: "scheduled" | "unschedulable" | "error",
    seconds: number,
  ): void;
  /** Records a bound pod, with the time since it entered the queue. */
  podScheduled(attempts: number, seconds: number): void;
}

const ATTEMPT_SECONDS = exponentialBuckets(0.001, 2, 15);
/** The number of scheduling attempts from which pods share one label value. */
const MAX_ATTEMPTS = 15;

/** Creates the scheduler's metrics, with upstream's names, labels and buckets. */
export function createMetrics(pending: () => Record<string, number>): SchedulerMetrics {
  const registry = new Registry();
  registerProcessMetrics(registry);
  const registers = [registry];

  new Gauge({
    name: "scheduler_pending_pods",
    help: "number of pending pods, by queue",
    labelNames: ["queue"],
    registers,
    collect() {
      for (const [queue, count] of Object.entries(pending())) this.set({ queue }, count);
    },
  });

  const attemptsTotal = new Counter({
    name: "scheduler_schedule_attempts_total",
    help: "number of scheduling attempts, by result",
    labelNames: ["profile", "result"],
    registers,
  });
  const attemptDuration = new Histogram({
    name: "scheduler_scheduling_attempt_duration_seconds",
    help: "scheduling attempt latency (algorithm and binding)",
    labelNames: ["profile", "result"],
    buckets: ATTEMPT_SECONDS,
    registers,
  });
  const podDuration = new Histogram({
    name: "scheduler_pod_scheduling_sli_duration_seconds",
    help: "time from when a pod enters the queue until it is bound, over all attempts",
    labelNames: ["attempts"],
    buckets: exponentialBuckets(0.01, 2, 20),
    registers,
  });

  return {
    registry,
    algorithm: new Histogram({
      name: "scheduler_scheduling_algorithm_duration_seconds",
      help: "scheduling algorithm latency",
      buckets: ATTEMPT_SECONDS,
      registers,
    }),
    attempted(profile, result, seconds) {
      attemptsTotal.inc({ profile, result });
      attemptDuration.observe({ profile, result }, seconds);
    },
    podScheduled: (attempts, seconds) =>
      podDuration.observe(
        { attempts: attempts < MAX_ATTEMPTS ? attempts : `${MAX_ATTEMPTS}+` },
        seconds,
      ),
  };
}
