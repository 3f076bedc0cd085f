import { type Clock, errorMessage } from "@flotilla/base";
import type { Copy } from "../copies/copies.ts";
import { type CopyPool, MAIN_LANE } from "../copies/pool.ts";
import { cutsPower, runsAlone, type Scenario } from "../model/scenario.ts";
import {
  describeCause,
  listFindingIds,
  listFlaws,
  reportNoRun,
  type ScenarioResult,
} from "./result.ts";

export interface LanesDeps {
  clock: Clock;
  /** How many copies may exist at once. */
  maxLanes: number;
  run: (scenario: Scenario, copy: Copy) => Promise<Omit<ScenarioResult, "wasAlone" | "durationMs">>;
  /** Receives each result. It isn't final if the scenario has to be repeated alone. */
  onResult: (result: ScenarioResult, isFinal: boolean) => void;
  note: (text: string) => void;
  signal: AbortSignal;
}

/**
 * Runs scenarios on copies of one version of the manifests. A lane is a copy of the application
 * that runs one scenario at a time. The first scenario runs alone, and then those that only affect
 * pods run in parallel. Confirmations and the scenarios that affect nodes come last, one at a time:
 *
 *   main lane   | first | pods, in parallel | confirmations | nodes |
 *   extra lanes         | pods, in parallel |
 *
 * Scenarios that run in parallel compete for CPU and for kube-proxy's rate limit. So a finding
 * only counts once it has appeared in a scenario that ran alone.
 */
export class Lanes {
  private readonly pool: CopyPool;
  private readonly deps: LanesDeps;
  private readonly results = new Map<Scenario, ScenarioResult>();

  constructor(pool: CopyPool, deps: LanesDeps) {
    this.pool = pool;
    this.deps = deps;
  }

  /**
   * Resolves to a result for each scenario, in the same order. Afterward, the main lane's copy
   * still exists, and `close` removes it.
   * @throws Error if interrupted
   */
  async runAll(scenarios: readonly Scenario[]): Promise<ScenarioResult[]> {
    const queue = scenarios.filter((scenario) => !runsAlone(scenario));

    // The first scenario runs alone, so that the most common flaws, which it shows, need no
    // confirmation.
    const first = queue.shift();
    if (first) await this.runOn(MAIN_LANE, first, { alone: true });
    await this.runInParallel(queue);

    for (const scenario of scenarios) {
      const result = this.results.get(scenario);
      if (!result || this.needsConfirmation(result)) {
        await this.runOn(MAIN_LANE, scenario, { alone: true });
      }
    }
    return scenarios
      .map((scenario) => this.results.get(scenario))
      .filter((result) => result !== undefined);
  }

  /** Returns the results so far that need no confirmation. */
  listFinalResults(): ScenarioResult[] {
    return [...this.results.values()].filter((result) => !this.needsConfirmation(result));
  }

  close(): Promise<void> {
    return this.pool.remove(MAIN_LANE);
  }

  private async runInParallel(queue: Scenario[]): Promise<void> {
    // A copy isn't worth deploying for a single scenario.
    const count = Math.min(this.deps.maxLanes, Math.floor(queue.length / 2));
    if (count < 2) return;

    const work = async (lane: number) => {
      while (queue.length > 0) {
        if (lane !== MAIN_LANE && !(await this.tryPrepare(lane))) break;
        const scenario = queue.shift();
        if (scenario) await this.runOn(lane, scenario, { alone: false });
      }
      if (lane !== MAIN_LANE) await this.pool.remove(lane);
    };

    const lanes = Array.from({ length: count }, (_, lane) => lane);
    // Every lane must have healed its faults before an error ends the check.
    for (const result of await Promise.allSettled(lanes.map(work))) {
      if (result.status === "rejected") throw result.reason;
    }
  }

  private async tryPrepare(lane: number): Promise<boolean> {
    try {
      await this.pool.prepare(lane);
      return true;
    } catch (error) {
      this.deps.signal.throwIfAborted();
      this.deps.note(
        `Fewer scenarios run in parallel, because a copy failed: ${errorMessage(error)}`,
      );
      return false;
    }
  }

  private needsConfirmation(result: ScenarioResult): boolean {
    if (result.wasAlone) return false;
    const alone = [...this.results.values()].filter(({ wasAlone }) => wasAlone);
    const confirmed = alone.flatMap(listFindingIds);
    // An accepted finding changes no verdict, whether or not it is confirmed.
    const open = listFindingIds({
      ...result,
      causes: result.causes.filter(({ accepted }) => !accepted),
    });
    return result.verdict === "inconclusive" || open.some((id) => !confirmed.includes(id));
  }

  private async runOn(
    lane: number,
    scenario: Scenario,
    { alone }: { alone: boolean },
  ): Promise<void> {
    const { clock, signal } = this.deps;
    const startMs = clock.monotonic();
    const runOnCopy = async (copy: Copy) => {
      const result = await this.deps.run(scenario, copy);
      const [run] = result.outcome?.runs ?? [];
      // After a power failure, conntrack has stale entries for the copy's addresses.
      const isIntact = run?.hasRecovered && !run.aborted && !cutsPower(scenario);
      if (isIntact) this.pool.keep(lane);
      return result;
    };
    const skip = (error: unknown) => ({
      ...reportNoRun(scenario, `the application didn't start: ${errorMessage(error)}`),
      hasFailedToStart: true,
    });

    const found = await this.pool.acquire(lane).then(runOnCopy, skip);
    signal.throwIfAborted();

    // A failure that the repetition doesn't show is no finding, but the report still has it.
    const earlier = this.results.get(scenario);
    const flaws = earlier ? listFlaws(earlier) : [];
    if (earlier && flaws.length > 0 && listFlaws(found).length === 0) {
      const causes = flaws.map((cause) => describeCause(cause, earlier)).join("; ");
      this.deps.note(`This only happened while other scenarios ran too, and not alone: ${causes}`);
    }
    const result = { ...found, wasAlone: alone, durationMs: clock.monotonic() - startMs };
    this.results.set(scenario, result);
    this.deps.onResult(result, !this.needsConfirmation(result));
  }
}
