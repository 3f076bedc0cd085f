import type { Clock } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import type { AgentTask } from "@flotilla/rpc/control/agent";
import type { FaultAgent, RunningFault } from "./fault-agent.ts";

export type Task = NonNullable<AgentTask["kind"]>;

/** The agent's task, and the identity of its targets. */
export interface AgentPlan {
  /**
   * Identifies the running targets. It changes when one restarts with a new network namespace or
   * new cgroups, so that the fault is reinjected.
   */
  identity: string;
  task: () => Promise<Task>;
}

export interface AgentFaultDeps {
  clock: Clock;
  agent: Pick<FaultAgent, "inject">;
}

/** Interval at which the targets are resolved again. */
const POLL_INTERVAL_MS = 1000;

/** A fault that the fault agent implements. */
export class AgentFault implements InjectedFault {
  private readonly id: string;
  private readonly find: () => Promise<AgentPlan>;
  private readonly deps: AgentFaultDeps;
  private running: { identity: string; fault: RunningFault } | undefined;
  private polledMs = Number.NEGATIVE_INFINITY;
  /** How often the fault took effect before it was last reinjected. */
  private hitsBefore = 0;
  sinceMs: number | undefined;

  /** @param find resolves the targets, and throws UsageError if there are none */
  constructor(id: string, find: () => Promise<AgentPlan>, deps: AgentFaultDeps) {
    this.id = id;
    this.find = find;
    this.deps = deps;
  }

  async apply(): Promise<void> {
    const { clock, agent } = this.deps;
    if (clock.monotonic() - this.polledMs < POLL_INTERVAL_MS) return;
    this.polledMs = clock.monotonic();
    const { identity, task } = await this.find();
    if (this.running?.fault.isStopped === false && this.running.identity === identity) return;
    await this.heal();
    this.running = { identity, fault: await agent.inject({ id: this.id, kind: await task() }) };
    this.sinceMs ??= clock.now();
  }

  async effect(): Promise<Effect> {
    const { hits, text } = this.running?.fault.report ?? { hits: 0, text: "" };
    return { hits: this.hitsBefore + hits, text: text || "nothing yet" };
  }

  async heal(): Promise<void> {
    const { running } = this;
    if (!running) return;
    await running.fault.stop();
    this.hitsBefore += running.fault.report.hits;
    this.running = undefined;
  }
}
