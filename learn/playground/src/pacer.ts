import type { Simulator } from "@flotilla/etcd/virtual";

/**
 * The length of the steps in which simulated time advances. The real clock is checked between them.
 */
const STEP_MS = 20;
/**
 * Maximum backlog of the simulation. The rest is dropped, so a busy browser slows the cluster down
 * instead of causing failures in it.
 */
const MAX_LAG_MS = 100;
/** The window over which the actual speed is measured. */
const MEASURED_MS = 2000;

/**
 * The initial period that is fast-forwarded, because a new cluster only waits for etcd's leader
 * election.
 */
const START = { durationMs: 400, speed: 20 };

export interface RealTime {
  nowMs(): number;
  /** Resolves after this time, and after all other pending tasks. */
  pause(ms: number): Promise<void>;
}

/** Advances a cluster's simulated time at a multiple of real time. */
export class Pacer {
  /** Whether the clock is stopped. */
  isStopped = false;
  private readonly simulator: Simulator;
  private readonly real: RealTime;
  private requested = 1;
  /** The recently measured speed. In a busy browser, it is lower than the requested speed. */
  reached = 1;
  /** The start of the measurement window, in real and simulated time. */
  private since: { realMs: number; simulatedMs: number } | undefined;

  constructor(simulator: Simulator, real: RealTime) {
    this.simulator = simulator;
    this.real = real;
  }

  get speed(): number {
    return this.requested;
  }

  set speed(speed: number) {
    this.requested = this.reached = speed;
    this.since = undefined;
  }

  /** Advances simulated time in step with real time until the signal is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    const { simulator, real } = this;
    let lastMs = real.nowMs();
    while (!signal.aborted) {
      const nowMs = real.nowMs();
      const speed =
        simulator.nowMs < START.durationMs ? Math.max(START.speed, this.speed) : this.speed;
      const endMs =
        simulator.nowMs + (this.isStopped ? 0 : Math.min(nowMs - lastMs, MAX_LAG_MS) * speed);
      lastMs = nowMs;
      while (simulator.nowMs < endMs && real.nowMs() - nowMs < MAX_LAG_MS) {
        await simulator.run(Math.min(STEP_MS, endMs - simulator.nowMs), () => {});
      }
      this.measure();
      await real.pause(real.nowMs() - nowMs < 1 ? 4 : 0);
    }
  }

  private measure(): void {
    const realMs = this.real.nowMs();
    const simulatedMs = this.simulator.nowMs;
    if (this.isStopped || simulatedMs < START.durationMs) {
      this.since = undefined;
    } else if (!this.since) {
      this.since = { realMs, simulatedMs };
    } else if (realMs - this.since.realMs >= MEASURED_MS) {
      this.reached = (simulatedMs - this.since.simulatedMs) / (realMs - this.since.realMs);
      this.since = { realMs, simulatedMs };
    }
  }
}
