import { findCondition, isNotFound, isPodTerminating, type Pod } from "@flotilla/api";
import { type NodeInfo, podAmounts, podKey } from "@flotilla/api/scheduling/index.ts";
import { assert, type Timer } from "@flotilla/base";
import type { Cache } from "./cache.ts";
import { type Decision, decide, type Framework, type ReservedBy } from "./decide.ts";
import type { Extender } from "./extenders/extender.ts";
import { processPreemptionWithExtenders } from "./extenders/preemption.ts";
import { filterAndScoreWithExtenders } from "./extenders/run-extenders.ts";
import { fitError, NO_NODES, postFilterMessages } from "./fit-error.ts";
import type { SchedulerMetrics } from "./metrics.ts";
import type { PodNominator } from "./nominations.ts";
import {
  bind,
  evict,
  nominate,
  type OutcomeDeps,
  reportPreemptedInMemory,
  reportSkipped,
  reportUnscheduled,
} from "./outcome.ts";
import type { Cycle, Listers, Plugin } from "./plugin.ts";
import { PreBinds } from "./pre-binds.ts";
import { cheapest, type Preemption, preempt } from "./preempt.ts";
import { getSchedulerName } from "./scheduler-name.ts";
import type { SchedulingQueue } from "./scheduling-queue.ts";
import { decisionAttributes, podSpan } from "./tracing.ts";

/**
 * Maximum number of concurrent binds. More would only wait in the API server, and delay the
 * requests of others.
 */
const BINDS_LIMIT = 24;
/** Maximum number of decisions before the event loop runs again. */
const BURST = 16;

/**
 * A profile with everything that is needed to schedule its pods and to report events in its name.
 */
export interface RunningProfile {
  framework: Framework;
  preempts: boolean;
  deps: OutcomeDeps;
}

export interface SchedulerComponents {
  queue: SchedulingQueue;
  cache: Cache;
  nominations: PodNominator;
  /** Profiles by the name that pods have in `spec.schedulerName`. */
  profiles: ReadonlyMap<string, RunningProfile>;
  extenders: readonly Extender[];
  listers: Listers;
  metrics: SchedulerMetrics;
}

/**
 * Pops pods from the SchedulingQueue, chooses nodes and binds the pods. Invariants:
 * 1. Nothing is awaited between a decision and the moment when the cache assumes the pod, so each
 *    decision sees one state.
 * 2. Pods are only scheduled between `start` and `stop`.
 * 3. While an extender call for one pod is in flight, no other pod is scheduled, as upstream.
 */
export class Scheduler {
  private running = false;
  private wake: Timer | undefined;
  /** True if `wake` will fire in this turn of the event loop or in the next one. */
  private runScheduled = false;
  /** The pods whose binds are in flight. */
  private readonly binds = new Set<string>();
  private readonly preBinds = new PreBinds();
  private rotation = 0;
  private isCallingExtender = false;
  private readonly components: SchedulerComponents;
  private readonly deps: Omit<OutcomeDeps, "recorder">;

  constructor(components: SchedulerComponents, deps: Omit<OutcomeDeps, "recorder">) {
    this.components = components;
    this.deps = deps;
  }

  start(): void {
    this.running = true;
    this.notify();
  }

  stop(): void {
    this.running = false;
    this.wake?.cancel();
    this.wake = undefined;
    this.runScheduled = false;
  }

  isRunning(): boolean {
    return this.running;
  }

  /**
   * Schedules a run of the scheduling loop. Must be called whenever a pod may have become
   * schedulable. Frequent calls are cheap.
   */
  notify(): void {
    if (!this.running || this.runScheduled) return;
    this.wake?.cancel();
    this.runScheduled = true;
    this.wake = this.deps.clock.setTimeout(() => this.run(), 0);
  }

  private run(): void {
    this.wake = undefined;
    this.runScheduled = false;
    for (
      let i = 0;
      i < BURST && this.running && !this.isCallingExtender && this.binds.size < BINDS_LIMIT;
      i++
    ) {
      const pod = this.components.queue.pop();
      if (!pod) break;
      if (isPodTerminating(pod)) {
        this.skip(pod);
      } else {
        this.scheduleOne(pod, this.deps.clock.monotonic());
      }
    }
    // notify() is called when a bind or an extender call completes
    if (!this.running || this.isCallingExtender || this.binds.size >= BINDS_LIMIT) {
      return;
    }
    const nextMs = this.components.queue.nextWakeMs();
    if (nextMs === 0) {
      this.notify();
    } else if (nextMs !== undefined && !this.wake) {
      this.wake = this.deps.clock.setTimeout(() => this.run(), nextMs);
    }
  }

  private skip(pod: Pod): void {
    this.components.queue.remove(pod);
    reportSkipped(this.getProfile(pod).deps, pod);
  }

  /**
   * Makes one attempt to schedule a pod.
   * @param startedMs when the pod was popped
   * @param extenderPlugin the extenders' responses for this pod, if they have been called
   */
  private scheduleOne(pod: Pod, startedMs: number, extenderPlugin?: Plugin): void {
    const { cache, extenders, listers, metrics } = this.components;
    const profile = this.getProfile(pod);

    const decidingMs = this.deps.clock.monotonic();
    const snapshot = this.components.nominations.apply(cache.snapshot(), pod);
    const cycle: Cycle = { pod, amounts: podAmounts(pod), snapshot, listers };
    const { plugins } = profile.framework;
    const framework = extenderPlugin
      ? { ...profile.framework, plugins: [...plugins, { plugin: extenderPlugin, weight: 1 }] }
      : profile.framework;

    const span = this.deps.tracer?.start("schedule Pod", podSpan(this.deps.clock, pod));
    const decision = decide(cycle, framework, this.rotation);
    span?.setAttributes(decisionAttributes(decision));
    span?.end(decision.kind === "failed" ? decision.why : undefined);
    metrics.algorithm.observe(this.secondsSince(decidingMs));

    if (decision.kind === "failed") {
      void this.failed(pod, decision.why, startedMs);
      return;
    }
    if (decision.kind === "none") {
      metrics.attempted(getSchedulerName(pod), "unschedulable", this.secondsSince(startedMs));
      this.unschedulable(cycle, { ...profile, framework }, decision);
      return;
    }

    const interested = extenders.filter((extender) => extender.concerns(cycle.amounts.requested));
    if (interested.length > 0 && !extenderPlugin) {
      void this.runExtenders(interested, cycle, decision.feasible, startedMs);
      return;
    }

    this.rotation = (this.rotation + decision.evaluated) % snapshot.nodes.length;
    const reservations = decision.reserve();
    cache.assume(pod, decision.node.name);
    this.components.nominations.remove(pod);

    // If the pod was nominated to another node, that capacity is free for others now.
    const nominated = pod.status?.nominatedNodeName;
    if (nominated && nominated !== decision.node.name) {
      this.components.queue.onClusterEvent("pod-removed");
    }

    if (reservations.length === 0) {
      void this.bind(pod, decision.node.name, startedMs);
    } else {
      void this.commit(pod, decision.node.name, reservations, startedMs);
    }
  }

  private secondsSince(startMs: number): number {
    return (this.deps.clock.monotonic() - startMs) / 1000;
  }

  private getProfile(pod: Pod): RunningProfile {
    const profile = this.components.profiles.get(getSchedulerName(pod));
    assert(profile, "only pods with a profile are queued");
    return profile;
  }

  private async runExtenders(
    extenders: readonly Extender[],
    cycle: Cycle,
    feasible: readonly NodeInfo[],
    startedMs: number,
  ): Promise<void> {
    const { queue } = this.components;
    const { pod } = cycle;
    this.isCallingExtender = true;
    try {
      const extenderPlugin = await filterAndScoreWithExtenders(
        extenders,
        cycle,
        feasible,
        this.deps.log,
      );
      if (!this.running) {
        queue.retry(pod);
      } else if (queue.wantsNode(pod)) {
        this.scheduleOne(pod, startedMs, extenderPlugin);
      } else {
        queue.retry(pod);
      }
    } catch (error) {
      await this.failed(pod, (error as Error).message, startedMs);
    } finally {
      this.isCallingExtender = false;
      this.notify();
    }
  }

  private unschedulable(
    cycle: Cycle,
    profile: RunningProfile,
    { rejections, plugins, preFilterMessage, postFilter }: Extract<Decision, { kind: "none" }>,
  ): void {
    const { queue } = this.components;
    const { framework, preempts, deps } = profile;
    const { pod } = cycle;

    const early = queue.isBackingOff(pod);
    queue.failed(pod, plugins);

    const count = cycle.snapshot.nodes.length;
    if (count === 0) {
      void this.clearNomination(pod);
      void reportUnscheduled(deps, pod, "Unschedulable", NO_NODES);
      return;
    }

    const attempts = (postFilter?.() ?? []).map((attempt) =>
      attempt.catch((error: Error) => error.message),
    );
    const result = preempts ? preempt(cycle, framework, rejections) : undefined;
    if (result?.kind === "found") this.startPreemption(cycle, deps, result.candidates);
    const cleared = !result || result.kind === "none" ? this.clearNomination(pod) : undefined;

    const report = async (done: string[]) => {
      const message = fitError(
        count,
        rejections,
        postFilterMessages(cycle, framework, result, rejections, done, preFilterMessage),
        preFilterMessage,
      );
      // The recorder rate-limits a pod's warnings. Early attempts with an unchanged result must not
      // use up that budget.
      if (early && findCondition(pod.status?.conditions, "PodScheduled")?.message === message) {
        return;
      }
      await reportUnscheduled(deps, pod, "Unschedulable", message);
    };

    const reported = attempts.length === 0 ? report([]) : Promise.all(attempts).then(report);
    // A preempting pod waits out its backoff. Until the cache shows its writes, it would preempt
    // again.
    if (result?.kind !== "found" && attempts.length === 0) {
      void this.allowEarlyAfter(pod, [cleared, reported]);
    }
  }

  /**
   * Allows a pod to be retried before its backoff ends. The writes of the failed attempt must
   * complete first, or they could overwrite what the next attempt writes.
   */
  private async allowEarlyAfter(pod: Pod, writes: (Promise<void> | undefined)[]): Promise<void> {
    await Promise.all(writes);
    if (this.components.queue.allowEarly(pod)) this.notify();
  }

  /** Clears the nomination of a pod that can't use it. */
  private async clearNomination(pod: Pod): Promise<void> {
    if (!pod.status?.nominatedNodeName) return;
    this.components.nominations.remove(pod);
    await nominate(this.getProfile(pod).deps, pod, null);
  }

  private startPreemption(
    { pod, amounts }: Cycle,
    deps: OutcomeDeps,
    candidates: readonly Preemption[],
  ): void {
    const interested = this.components.extenders.filter(
      (extender) => extender.preempt && extender.concerns(amounts.requested),
    );
    if (interested.length === 0) return this.preempt(pod, deps, cheapest(candidates));
    this.isCallingExtender = true;
    void processPreemptionWithExtenders(interested, pod, candidates, deps.log)
      .then((agreed) => {
        if (agreed.length > 0 && this.running && this.components.queue.wantsNode(pod)) {
          this.preempt(pod, deps, cheapest(agreed));
        }
      })
      .catch((error) =>
        deps.log.warn("no preemption", { pod: podKey(pod), why: (error as Error).message }),
      )
      .finally(() => {
        this.isCallingExtender = false;
        this.notify();
      });
  }

  private preempt(pod: Pod, deps: OutcomeDeps, { node, victims }: Preemption): void {
    const { nominations } = this.components;
    const outranked = nominations.removeLowerPriority(pod, node.name);
    nominations.set(pod, node.name);
    const bound: Pod[] = [];
    for (const victim of victims) {
      if (this.preBinds.preempt(victim)) {
        reportPreemptedInMemory(deps, pod, node.name, victim);
      } else {
        bound.push(victim);
      }
    }
    void this.evict(pod, deps, node.name, bound);
    for (const other of outranked) void nominate(deps, other, null);
  }

  private async evict(
    preemptor: Pod,
    deps: OutcomeDeps,
    nodeName: string,
    victims: readonly Pod[],
  ): Promise<void> {
    await nominate(deps, preemptor, nodeName);
    if (await evict(deps, preemptor, nodeName, victims)) return;
    // The victim stays, so there will be no event that requeues the preemptor.
    this.components.queue.activate(preemptor);
    this.notify();
  }

  /**
   * Commits the reservations (PreBind). This may take minutes if a disk must be provisioned, so it
   * doesn't count towards the limit of concurrent binds. Meanwhile the nomination signals to
   * others, such as an autoscaler, that the node is going to be used (KEP-5278).
   */
  private async commit(
    decided: Pod,
    nodeName: string,
    reservations: readonly ReservedBy[],
    startedMs: number,
  ): Promise<void> {
    const pod = { ...decided, status: { ...decided.status, nominatedNodeName: nodeName } };
    const nominationWrite =
      decided.status?.nominatedNodeName === nodeName
        ? undefined
        : nominate(this.getProfile(pod).deps, pod, nodeName);
    try {
      await this.preBinds.run(pod, reservations, nominationWrite);
    } catch (error) {
      this.forget(pod);
      await this.failed(pod, (error as Error).message, startedMs);
      this.notify();
      return;
    }
    await this.bind(pod, nodeName, startedMs);
  }

  private async bind(pod: Pod, nodeName: string, startedMs: number): Promise<void> {
    const { queue, metrics } = this.components;
    this.binds.add(podKey(pod));
    // The informer may see the binding, and remove the pod from the queue, before the response
    // arrives.
    const history = queue.history(pod);
    try {
      const binders = this.components.extenders.filter(
        (extender) => extender.bind && extender.concerns(podAmounts(pod).requested),
      );
      await bind(this.getProfile(pod).deps, pod, nodeName, binders);
      metrics.attempted(getSchedulerName(pod), "scheduled", this.secondsSince(startedMs));
      if (history) metrics.podScheduled(history.attempts, this.secondsSince(history.queuedMs));
      queue.remove(pod);
    } catch (error) {
      this.forget(pod);
      if (isNotFound(error)) {
        queue.remove(pod);
      } else {
        await this.failed(pod, (error as Error).message, startedMs);
      }
    } finally {
      this.binds.delete(podKey(pod));
      this.notify();
    }
  }

  /**
   * Forgets an assumed pod that could not be bound. Other pods may have been rejected because of
   * it.
   */
  private forget(pod: Pod): void {
    this.components.cache.forget(pod);
    this.components.queue.onClusterEvent("pod-removed");
  }

  /** Requeues the pod with backoff after an error that is unrelated to the nodes. */
  private async failed(pod: Pod, why: string, startedMs: number): Promise<void> {
    this.components.metrics.attempted(getSchedulerName(pod), "error", this.secondsSince(startedMs));
    this.deps.log.warn("a pod could not be scheduled", { pod: podKey(pod), why });
    this.components.queue.retry(pod);
    void this.clearNomination(pod);
    await reportUnscheduled(this.getProfile(pod).deps, pod, "SchedulerError", why);
  }
}
