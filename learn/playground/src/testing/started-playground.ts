import { flushAllMicrotasks } from "@flotilla/etcd/virtual";
import { Playground } from "../dashboard/playground.ts";
import type { ClusterSize } from "../nodes/cluster.ts";
import { LoggingSimulator } from "../nodes/logs.ts";

const STARTED_MS = 12_000;
const STEP_MS = 100;

/**
 * A playground cluster whose time only advances while the caller waits, and then as fast as
 * possible.
 */
export class StartedPlayground {
  readonly playground: Playground;
  private readonly simulator: LoggingSimulator;

  private constructor(simulator: LoggingSimulator, playground: Playground) {
    this.simulator = simulator;
    this.playground = playground;
  }

  /**
   * Starts a playground for a test.
   * @param pace the factor by which the dashboard polls less often
   */
  static async start(
    seed: number,
    { size, pace = 1 }: { size?: ClusterSize; pace?: number } = {},
  ): Promise<StartedPlayground> {
    const simulator = new LoggingSimulator(
      seed,
      undefined,
      flushAllMicrotasks,
      Date.UTC(2026, 0, 1),
    );
    const playground = new Playground(simulator, undefined, () => pace, "default", size);
    playground.start();
    await simulator.run(STARTED_MS, () => {});
    return new StartedPlayground(simulator, playground);
  }

  /** Advances time until the promise settles. Resolves to undefined on timeout. */
  async until<T>(promise: Promise<T>, limitMs: number): Promise<T | undefined> {
    let isSettled = false;
    const settled = () => (isSettled = true);
    promise.then(settled, settled);
    for (let passedMs = 0; !isSettled && passedMs < limitMs; passedMs += STEP_MS) {
      await this.simulator.run(STEP_MS, () => {});
    }
    return isSettled ? promise : undefined;
  }
}
