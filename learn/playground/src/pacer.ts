import type { Simulator } from "@flotilla/etcd/virtual";

/** Simulated time advances in steps of this length. The real clock is checked between steps. */
const STEP_MS = 20;
/** A backlog beyond this is dropped, so a busy browser slows the cluster down instead of causing failures in it. */
const LAG_MS_MAX = 100;
/** The window over which the actual speed is measured. */
const MEASURED_MS = 2000;

/** A new cluster first only waits for etcd's leader election, so that period is fast-forwarded. */
const START = { duration_ms: 400, speed: 20 };

export interface RealTime {
  now_ms(): number;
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
  private since: { real_ms: number; simulated_ms: number } | undefined;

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

  /** @param signal stops the clock */
  async run(signal: AbortSignal): Promise<void> {
    const { simulator, real } = this;
    let last_ms = real.now_ms();
    while (!signal.aborted) {
      const now_ms = real.now_ms();
      const speed = simulator.now_ms < START.duration_ms ? Math.max(START.speed, this.speed) : this.speed;
      const end_ms = simulator.now_ms + (this.isStopped ? 0 : Math.min(now_ms - last_ms, LAG_MS_MAX) * speed);
      last_ms = now_ms;
      while (simulator.now_ms < end_ms && real.now_ms() - now_ms < LAG_MS_MAX)
        await simulator.run(Math.min(STEP_MS, end_ms - simulator.now_ms), () => {});
      this.measure();
      await real.pause(real.now_ms() - now_ms < 1 ? 4 : 0);
    }
  }

  private measure(): void {
    const real_ms = this.real.now_ms();
    const simulated_ms = this.simulator.now_ms;
    if (this.isStopped || simulated_ms < START.duration_ms) this.since = undefined;
    else if (!this.since) this.since = { real_ms, simulated_ms };
    else if (real_ms - this.since.real_ms >= MEASURED_MS) {
      this.reached = (simulated_ms - this.since.simulated_ms) / (real_ms - this.since.real_ms);
      this.since = { real_ms, simulated_ms };
    }
  }
}
