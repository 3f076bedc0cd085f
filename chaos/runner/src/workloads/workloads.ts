import type { Pod, Stored } from "@flotilla/api";
import { assert, beforeFirst, errorMessage, type Logger } from "@flotilla/base";
import type { ClientWorkloadSpec, Experiment, Injection } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import type { Metrics } from "../measure/metrics.ts";
import type { Window } from "../measure/samples.ts";
import type { ClientWorkloadProgress, ClientWorkloadResult, Problem } from "../measure/verdict.ts";
import type { Attempt } from "../watch/attempt.ts";
import type { InjectionCallbacks } from "../watch/recovery-observer.ts";
import { type CheckDeps, runChecks } from "./checks.ts";
import { describeInjection, type FaultPeriod } from "./circumstances.ts";
import {
  type EvaluationContext,
  evaluateWorkload,
  listWorkloadProblems,
  workloadMetrics,
  workloadProgress,
} from "./evaluate.ts";
import { ClientWorkload, type ClientWorkloadDeps } from "./workload.ts";

type Deps = ClientWorkloadDeps & CheckDeps & { log: Logger };

export interface Checked {
  results: ClientWorkloadResult[];
  problems: Problem[];
  metrics: Metrics;
  /** Whether the user has interrupted the run, so that something may not have been checked. */
  isInterrupted: boolean;
}

/** All workloads and checks of one run, and what is needed to explain their anomalies. */
export class ClientWorkloads {
  private readonly deps: Deps;
  private readonly experiment: Experiment;
  private readonly listPods: () => readonly Stored<Pod>[];
  private readonly workloads: ClientWorkload[] = [];
  /** The periods of the faults, on the monotonic clock. One that still lasts ends at Infinity. */
  readonly faults: FaultPeriod[] = [];
  /** The names of the pods by IP address, including pods that a fault has deleted. */
  private readonly podNames = new Map<string, string>();
  private readonly knownPods = new Set<string | undefined>();

  constructor(deps: Deps, experiment: Experiment, listPods: () => readonly Stored<Pod>[]) {
    this.deps = deps;
    this.experiment = experiment;
    this.listPods = listPods;
  }

  /**
   * Starts the clients of all workloads.
   * @param repeat must call each of a workload's attempts at its rate
   */
  async start(repeat: (spec: ClientWorkloadSpec, attempts: Attempt[]) => void): Promise<void> {
    for (const spec of this.experiment.spec.workloads) {
      const workload = new ClientWorkload(this.deps, this.experiment.metadata.name, spec);
      this.workloads.push(workload);
      repeat(spec, await workload.start());
    }
  }

  /** Asks a workload's system for the name of its leader. See `ClientWorkload.findLeader`. */
  async findLeader(name: string): Promise<string> {
    const workload = this.workloads.find(({ spec }) => spec.name === name);
    assert(workload, "a validated experiment defines the workloads that its roles name");
    return workload.findLeader();
  }

  /** Returns callbacks that also record when the fault begins and ends. */
  observe(injection: Injection, callbacks: InjectionCallbacks): InjectionCallbacks {
    const fault = { ...describeInjection(injection), fromMs: 0, toMs: Infinity };
    this.rememberPods();
    return {
      injected: (unixMs) => {
        fault.fromMs = callbacks.injected(unixMs);
        if (injection.kind === "once") fault.toMs = fault.fromMs;
        this.faults.push(fault);
        return fault.fromMs;
      },
      healed: () => {
        fault.toMs = this.deps.clock.monotonic();
        callbacks.healed();
      },
    };
  }

  /**
   * Reads the final state, deletes the clients, checks their histories and runs the checks. Call it
   * when the clients have stopped.
   * @param recovery undefined if the run was aborted. Nothing is read then, since the system may be
   *   in the middle of a failover
   */
  async finish(
    { steadyMs, injectedMs }: Window,
    recovery: { isSteady: boolean; faultsEndedMs: number } | undefined,
  ): Promise<Checked> {
    const { deps, workloads } = this;
    const { checks, expect } = this.experiment.spec;

    await Promise.all(
      workloads.map(async (workload) => {
        if (recovery) {
          await workload.readFinalState(
            recovery.faultsEndedMs + durationToMs(expect.recovery),
            this.listPods,
          );
        }
        await workload
          .close()
          .catch((error) =>
            deps.log.warn("can't delete a workload's pods", { error: errorMessage(error) }),
          );
      }),
    );

    const context = this.context(injectedMs);
    const results = workloads.map((workload) => evaluateWorkload(workload, context, steadyMs));
    const problems = [
      ...listWorkloadProblems(results),
      ...(recovery?.isSteady ? await runChecks(checks, deps) : []),
    ];
    const isInterrupted = deps.signal.aborted && workloads.length + checks.length > 0;
    return { results, problems, metrics: workloadMetrics(results), isInterrupted };
  }

  progress(injectedMs: number): ClientWorkloadProgress[] {
    const context = this.context(injectedMs);
    return this.workloads.map((workload) => workloadProgress(workload, context));
  }

  private context(injectedMs: number): EvaluationContext {
    this.rememberPods();
    return {
      expect: this.experiment.spec.expect,
      injectedMs,
      faults: this.faults,
      podName: (node) => this.podName(node),
    };
  }

  private podName(node: string): string {
    // A StatefulSet's pod has a DNS name such as db-0.db, to which a client may add the port.
    const label = beforeFirst(node, ".");
    return (
      this.podNames.get(node) ?? (node.includes(".svc") || this.knownPods.has(label) ? label : node)
    );
  }

  private rememberPods(): void {
    for (const { metadata, spec, status } of this.listPods()) {
      this.knownPods.add(metadata.name);
      // The first name is kept, so that an address that is reused never renames a server.
      if (status?.podIP && metadata.name && !spec?.hostNetwork) {
        this.podNames.set(status.podIP, this.podNames.get(status.podIP) ?? metadata.name);
      }
    }
  }
}
