import type { Simulator } from "@flotilla/etcd/virtual";

/** Virtual time passes in steps of this length. Between them, it is checked how late it is. */
const STEP_MS = 20;
/** What a busy browser hasn't done after this time is left out: the cluster is then slower, and nothing in it fails for that. */
const LATE_MS_MAX = 100;
/** For so long it is measured how fast time passes. */
const MEASURED_MS = 2000;

/** In its first moments a new cluster only waits for the election of the store's leader, so they pass quickly. */
const START = { duration_ms: 400, speed: 20 };

export interface RealTime {
  now_ms(): number;
  /** Resolves after this time, and after everything else that waits. */
  pause(ms: number): Promise<void>;
}

/** Lets the virtual time of a cluster pass as fast as real time, or so many times as fast. */
export class Tempo {
  /** Whether time stands still. */
  isStopped = false;
  private readonly simulator: Simulator;
  private readonly real: RealTime;
  private wanted = 1;
  /** How fast time has passed lately. A busy browser reaches less than the wanted speed. */
  reached = 1;
  /** When measuring began, in real time and in that of the cluster. */
  private since: { real_ms: number; world_ms: number } | undefined;

  constructor(simulator: Simulator, real: RealTime) {
    this.simulator = simulator;
    this.real = real;
  }

  get speed(): number {
    return this.wanted;
  }

  set speed(speed: number) {
    this.wanted = this.reached = speed;
    this.since = undefined;
  }

  /** @param signal ends the cluster's time */
  async run(signal: AbortSignal): Promise<void> {
    const { simulator, real } = this;
    let last_ms = real.now_ms();
    while (!signal.aborted) {
      const now_ms = real.now_ms();
      const speed = simulator.now_ms < START.duration_ms ? Math.max(START.speed, this.speed) : this.speed;
      const end_ms = simulator.now_ms + (this.isStopped ? 0 : Math.min(now_ms - last_ms, LATE_MS_MAX) * speed);
      last_ms = now_ms;
      while (simulator.now_ms < end_ms && real.now_ms() - now_ms < LATE_MS_MAX)
        await simulator.run(Math.min(STEP_MS, end_ms - simulator.now_ms), () => {});
      this.measure();
      await real.pause(real.now_ms() - now_ms < 1 ? 4 : 0);
    }
  }

  private measure(): void {
    const [real_ms, world_ms] = [this.real.now_ms(), this.simulator.now_ms];
    if (this.isStopped || world_ms < START.duration_ms) this.since = undefined;
    else if (!this.since) this.since = { real_ms, world_ms };
    else if (real_ms - this.since.real_ms >= MEASURED_MS) {
      this.reached = (world_ms - this.since.world_ms) / (real_ms - this.since.real_ms);
      this.since = { real_ms, world_ms };
    }
  }
}
