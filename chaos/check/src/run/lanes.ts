import type { KubeObject } from "@flotilla/api";
import { type Clock, errorMessage } from "@flotilla/base";
import { type Copies, type Copy, NotReadyError } from "../copies/copies.ts";
import { type Scenario, touchesNodes } from "../model/scenario.ts";
import { listFindingIds, type ScenarioResult } from "./result.ts";

export interface LanesDeps {
  clock: Clock;
  copies: Pick<Copies, "deploy" | "refresh" | "remove">;
  /** How many copies may exist at once. */
  maxLanes: number;
  /** For a copy to become ready. */
  timeoutMs: number;
  /** @throws Error if the copy doesn't serve the requests, or calls another one */
  verify: (copy: Copy) => Promise<void>;
  run: (scenario: Scenario, copy: Copy) => Promise<Omit<ScenarioResult, "wasAlone" | "durationMs">>;
  /** @param isFinal false if it has to be confirmed alone */
  onResult: (result: ScenarioResult, isFinal: boolean) => void;
  note: (text: string) => void;
  signal: AbortSignal;
}

/** A copy of the application, on which scenarios run one after another. */
interface Lane {
  isExtra: boolean;
  /** "damaged": the last scenario has left it in a state that may distort the next. */
  state: { is: "empty" } | { is: "fresh" | "used" | "damaged"; copy: Copy };
}

/**
 * Runs scenarios on copies of one version of the manifests.
 *
 *   main lane   | first | pods, in parallel | confirmations | nodes |
 *   extra lanes         | pods, in parallel |
 *
 * Scenarios that run in parallel compete for CPU and for kube-proxy's rate limit. So a finding
 * only counts once it has appeared in a scenario that ran alone.
 */
export class Lanes {
  private readonly objects: readonly KubeObject[];
  private readonly deps: LanesDeps;
  private readonly main: Lane;
  private readonly results = new Map<Scenario, ScenarioResult>();

  /** @param first a copy of these objects that is ready and verified */
  constructor(objects: readonly KubeObject[], first: Copy | undefined, deps: LanesDeps) {
    this.objects = objects;
    this.deps = deps;
    this.main = { isExtra: false, state: first ? { is: "fresh", copy: first } : { is: "empty" } };
  }

  /**
   * Resolves to a result for each scenario, in the same order. The main lane's copy stays.
   * @throws Error if interrupted
   */
  async runAll(scenarios: readonly Scenario[]): Promise<ScenarioResult[]> {
    const queue = scenarios.filter((scenario) => !touchesNodes(scenario));

    // The most common flaws show in the first scenario, and then need no confirmation.
    for (const first of queue.splice(0, 1)) await this.runOn(this.main, first, true);
    await this.runInParallel(queue);

    for (const scenario of scenarios) {
      const result = this.results.get(scenario);
      if (!result || this.needsConfirmation(result)) await this.runOn(this.main, scenario, true);
    }
    return scenarios.flatMap((scenario) => this.results.get(scenario) ?? []);
  }

  /** Returns the results so far that need no confirmation. */
  listFinalResults(): ScenarioResult[] {
    return [...this.results.values()].filter((result) => !this.needsConfirmation(result));
  }

  close(): Promise<void> {
    return this.empty(this.main);
  }

  private async runInParallel(queue: Scenario[]): Promise<void> {
    // A copy isn't worth deploying for a single scenario.
    const count = Math.min(this.deps.maxLanes, Math.floor(queue.length / 2));
    if (count < 2) return;

    const work = async (lane: Lane) => {
      while (queue.length > 0) {
        if (lane.isExtra && !(await this.tryPrepare(lane))) break;
        const scenario = queue.shift();
        if (scenario) await this.runOn(lane, scenario, false);
      }
      if (lane.isExtra) await this.empty(lane);
    };

    const extras = Array.from({ length: count - 1 }, (): Lane => {
      return { isExtra: true, state: { is: "empty" } };
    });
    // Every lane must have healed its faults before an error ends the check.
    for (const result of await Promise.allSettled([this.main, ...extras].map(work))) {
      if (result.status === "rejected") throw result.reason;
    }
  }

  private async tryPrepare(lane: Lane): Promise<boolean> {
    try {
      await this.prepare(lane);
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
    return (
      result.verdict === "inconclusive" ||
      listFindingIds(result).some((id) => !confirmed.includes(id))
    );
  }

  private async runOn(lane: Lane, scenario: Scenario, wasAlone: boolean): Promise<void> {
    const { clock, signal } = this.deps;
    const startMs = clock.monotonic();
    const run = async (copy: Copy) => {
      lane.state = { is: "damaged", copy };
      const result = await this.deps.run(scenario, copy);
      const [run] = result.outcome?.runs ?? [];
      // After a power failure, conntrack has stale entries for the copy's addresses.
      const isIntact = run?.hasRecovered && !run.aborted && scenario.type !== "power-failure";
      if (isIntact) lane.state = { is: "used", copy };
      return result;
    };
    const skip = (error: unknown) => {
      const remark = `the application didn't start: ${errorMessage(error)}`;
      return {
        scenario,
        verdict: "inconclusive" as const,
        remark,
        requests: 0,
        failedRequests: 0,
        causes: [],
      };
    };

    const found = await this.prepare(lane).then(run, skip);
    signal.throwIfAborted();
    const result = { ...found, wasAlone, durationMs: clock.monotonic() - startMs };
    this.results.set(scenario, result);
    this.deps.onResult(result, !this.needsConfirmation(result));
  }

  /** Reuses the lane's copy if it still works, and otherwise deploys another. */
  private async prepare(lane: Lane): Promise<Copy> {
    const { copies, timeoutMs, verify, signal } = this.deps;
    const { state, isExtra } = lane;
    if (state.is === "fresh") return state.copy;

    const accept = async (copy: Copy) => {
      lane.state = { is: "damaged", copy };
      await verify(copy);
      lane.state = { is: "fresh", copy };
      return copy;
    };
    if (state.is === "used") {
      try {
        return await accept(await copies.refresh(state.copy, timeoutMs));
      } catch {
        signal.throwIfAborted(); // otherwise, a new copy is the remedy for any problem
      }
    }

    await this.empty(lane);
    try {
      return await accept(await copies.deploy(this.objects, { isExtra, timeoutMs }));
    } catch (error) {
      if (error instanceof NotReadyError) await copies.remove(error.placement);
      throw error;
    }
  }

  private async empty(lane: Lane): Promise<void> {
    const { state } = lane;
    lane.state = { is: "empty" };
    if (state.is !== "empty") await this.deps.copies.remove(state.copy.placement);
  }
}
