import { findCondition, isNotFound, isPodTerminating, type Pod } from "@flotilla/api";
import { type NodeInfo, podAmounts, podKey } from "@flotilla/api/scheduling/index.ts";
import type { Timer } from "@flotilla/base";
import type { Cache } from "./cache.ts";
import { type Decision, decide, type Framework, type ReservedBy } from "./decide.ts";
import { agreedPreemptions } from "./extenders/agree-preemption.ts";
import { consult } from "./extenders/consult.ts";
import type { Extender } from "./extenders/extender.ts";
import { fitError, NO_NODES, remedies } from "./fit-error.ts";
import type { SchedulerMetrics } from "./metrics.ts";
import type { Nominations } from "./nominations.ts";
import { bind, evict, nominate, type OutcomePorts, reportPreemptedInMemory, reportSkipped, reportUnscheduled } from "./outcome.ts";
import type { Cycle, Listers, Plugin } from "./plugin.ts";
import { PreBinds } from "./pre-binds.ts";
import { cheapest, type Preemption, preempt } from "./preempt.ts";
import type { Queue } from "./queue.ts";
import { schedulerOf } from "./scheduler-name.ts";

/** Maximum number of concurrent binds. */
const BINDS_LIMIT = 100;
/** A bind that takes longer than this is stuck, since all API calls have deadlines. */
const STUCK_MS = 5 * 60_000;
/** Maximum number of decisions before the event loop runs again. */
const BURST = 16;

/** A profile with everything that is needed to schedule its pods and to report events in its name. */
export interface RunningProfile {
  framework: Framework;
  preempts: boolean;
  ports: OutcomePorts;
}

export interface SchedulerParts {
  queue: Queue;
  cache: Cache;
  nominations: Nominations;
  /** Profiles by the name that pods have in `spec.schedulerName`. */
  profiles: ReadonlyMap<string, RunningProfile>;
  extenders: readonly Extender[];
  listers: Listers;
  metrics: SchedulerMetrics;
}

/**
 * Takes pods from the queue, chooses nodes and binds the pods. Invariants:
 * 1. Nothing is awaited between a decision and the moment when the cache assumes the pod, so each decision sees one state.
 * 2. Pods are only scheduled between `start` and `stop`.
 * 3. While extenders are asked about one pod, no other pod is scheduled, as upstream.
 */
export class Scheduler {
  private running = false;
  private wake: Timer | undefined;
  /** True if `wake` will fire in this turn of the event loop or in the next one. */
  private soon = false;
  /** Binds that have not ended, with their start time. */
  private readonly binds = new Map<string, number>();
  private readonly preBinds = new PreBinds();
  private rotation = 0;
  /** Time since which extenders are being asked about a pod, or undefined if they are not. */
  private asking_ms: number | undefined;
  private readonly parts: SchedulerParts;
  private readonly ports: Omit<OutcomePorts, "recorder">;

  constructor(parts: SchedulerParts, ports: Omit<OutcomePorts, "recorder">) {
    this.parts = parts;
    this.ports = ports;
  }

  start(): void {
    this.running = true;
    this.poke();
  }

  stop(): void {
    this.running = false;
    this.wake?.cancel();
    this.wake = undefined;
    this.soon = false;
  }

  isRunning(): boolean {
    return this.running;
  }

  /** Returns what prevents the scheduling of pods, or undefined if nothing does. */
  fault(): string | undefined {
    const now_ms = this.ports.clock.monotonic();
    for (const [pod, begun_ms] of this.binds) {
      if (now_ms - begun_ms > STUCK_MS) return `the bind of ${pod} has had no answer for ${Math.round((now_ms - begun_ms) / 1000)} s`;
    }
    if (this.asking_ms !== undefined && now_ms - this.asking_ms > STUCK_MS)
      return `the extenders have been asked about a pod for ${Math.round((now_ms - this.asking_ms) / 1000)} s`;
    return undefined;
  }

  /** Must be called whenever a pod may have become schedulable. Frequent calls are cheap. */
  poke(): void {
    if (!this.running || this.soon) return;
    this.wake?.cancel();
    this.soon = true;
    this.wake = this.ports.clock.setTimeout(() => this.run(), 0);
  }

  private run(): void {
    this.wake = undefined;
    this.soon = false;
    for (let i = 0; i < BURST && this.running && this.asking_ms === undefined && this.binds.size < BINDS_LIMIT; i++) {
      const pod = this.parts.queue.pop();
      if (!pod) break;
      if (isPodTerminating(pod)) this.skip(pod);
      else this.scheduleOne(pod);
    }
    // poke() is called when a bind or an answer arrives
    if (!this.running || this.asking_ms !== undefined || this.binds.size >= BINDS_LIMIT) return;
    const next_ms = this.parts.queue.nextWake_ms();
    if (next_ms === 0) this.poke();
    else if (next_ms !== undefined && !this.wake) this.wake = this.ports.clock.setTimeout(() => this.run(), next_ms);
  }

  private skip(pod: Pod): void {
    this.parts.queue.remove(pod);
    reportSkipped(this.profileOf(pod).ports, pod);
  }

  /** @param advice the extenders' answers about this pod, if they have been asked */
  private scheduleOne(pod: Pod, advice?: Plugin): void {
    const { cache, extenders, listers, metrics } = this.parts;
    const profile = this.profileOf(pod);
    const begun_ms = this.ports.clock.monotonic();
    const nodes = this.parts.nominations.apply(cache.nodes(), pod);
    const cycle: Cycle = { pod, amounts: podAmounts(pod), nodes, listers };
    const { plugins } = profile.framework;
    const framework = advice ? { ...profile.framework, plugins: [...plugins, { plugin: advice, weight: 1 }] } : profile.framework;
    const decision = decide(cycle, framework, this.rotation);
    metrics.algorithm.observe((this.ports.clock.monotonic() - begun_ms) / 1000);
    if (decision.kind === "failed") {
      void this.failed(pod, decision.why);
      return;
    }
    if (decision.kind === "none") {
      this.unschedulable(cycle, { ...profile, framework }, decision);
      return;
    }
    const concerned = extenders.filter((extender) => extender.concerns(cycle.amounts.requested));
    if (concerned.length > 0 && !advice) {
      void this.ask(concerned, cycle, decision.feasible);
      return;
    }
    this.rotation = cycle.nodes.length > 0 ? (this.rotation + decision.evaluated) % cycle.nodes.length : 0;
    const reservations = decision.reserve();
    cache.assume(pod, decision.node.name);
    this.parts.nominations.remove(pod);
    // If room was kept for the pod on another node, it is free for others now.
    const nominated = pod.status?.nominatedNodeName;
    if (nominated && nominated !== decision.node.name) this.parts.queue.moved("pod-removed");
    if (reservations.length === 0) void this.bind(pod, decision.node.name, begun_ms);
    else void this.commit(pod, decision.node.name, reservations, begun_ms);
  }

  private profileOf(pod: Pod): RunningProfile {
    return this.parts.profiles.get(schedulerOf(pod))!;
  }

  private async ask(extenders: readonly Extender[], cycle: Cycle, feasible: readonly NodeInfo[]): Promise<void> {
    const { queue } = this.parts;
    const { pod } = cycle;
    this.asking_ms = this.ports.clock.monotonic();
    try {
      const advice = await consult(extenders, cycle, feasible, this.ports.log);
      if (!this.running) queue.retry(pod);
      else if (queue.wantsNode(pod)) this.scheduleOne(pod, advice);
      else queue.retry(pod);
    } catch (error) {
      await this.failed(pod, (error as Error).message);
    } finally {
      this.asking_ms = undefined;
      this.poke();
    }
  }

  private unschedulable(
    cycle: Cycle,
    profile: RunningProfile,
    { rejections, plugins, refusal, postFilter }: Extract<Decision, { kind: "none" }>,
  ): void {
    const { queue, metrics } = this.parts;
    const { framework, preempts, ports } = profile;
    const { pod } = cycle;
    metrics.attempts.inc({ result: "unschedulable" });
    const early = queue.isBackingOff(pod);
    queue.failed(pod, plugins);
    const count = cycle.nodes.length;
    if (count === 0) {
      void this.withdrawNomination(pod);
      void reportUnscheduled(ports, pod, "Unschedulable", NO_NODES);
      return;
    }
    const attempts = (postFilter?.() ?? []).map((attempt) => attempt.catch((error: Error) => error.message));
    const result = preempts ? preempt(cycle, framework, rejections) : undefined;
    if (result?.kind === "found") this.makeRoom(cycle, ports, result.candidates);
    const withdrawn = !result || result.kind === "none" ? this.withdrawNomination(pod) : undefined;
    const report = async (done: string[]) => {
      const message = fitError(count, rejections, remedies(cycle, framework, result, rejections, done, refusal), refusal);
      // The recorder drops a pod's warnings if there are too many. Early attempts without news must not use them up.
      if (early && findCondition(pod.status?.conditions, "PodScheduled")?.message === message) return;
      await reportUnscheduled(ports, pod, "Unschedulable", message);
    };
    const reported = attempts.length === 0 ? report([]) : Promise.all(attempts).then(report);
    // A pod that is making room waits out its back-off. Before the cache shows what it has done, it would do the same again.
    if (result?.kind !== "found" && attempts.length === 0) void this.allowEarlyAfter(pod, [withdrawn, reported]);
  }

  /** The writes of the failed attempt must end first, or they could overwrite what the next attempt writes. */
  private async allowEarlyAfter(pod: Pod, writes: (Promise<void> | undefined)[]): Promise<void> {
    await Promise.all(writes);
    if (this.parts.queue.allowEarly(pod)) this.poke();
  }

  /** Frees the room that was kept for a pod which can't use it. */
  private async withdrawNomination(pod: Pod): Promise<void> {
    if (!pod.status?.nominatedNodeName) return;
    this.parts.nominations.remove(pod);
    await nominate(this.profileOf(pod).ports, pod, null);
  }

  private makeRoom({ pod, amounts }: Cycle, ports: OutcomePorts, candidates: readonly Preemption[]): void {
    const concerned = this.parts.extenders.filter((extender) => extender.preempt && extender.concerns(amounts.requested));
    if (concerned.length === 0) return this.preempt(pod, ports, cheapest(candidates));
    this.asking_ms = this.ports.clock.monotonic();
    void agreedPreemptions(concerned, pod, candidates, ports.log)
      .then((agreed) => {
        if (agreed.length > 0 && this.running && this.parts.queue.wantsNode(pod)) this.preempt(pod, ports, cheapest(agreed));
      })
      .catch((error) => ports.log.warn("no preemption", { pod: podKey(pod), why: (error as Error).message }))
      .finally(() => {
        this.asking_ms = undefined;
        this.poke();
      });
  }

  private preempt(pod: Pod, ports: OutcomePorts, { node, victims }: Preemption): void {
    const { nominations } = this.parts;
    const outranked = nominations.outrank(pod, node.name);
    nominations.set(pod, node.name);
    const bound: Pod[] = [];
    for (const victim of victims) {
      if (this.preBinds.preempt(victim)) reportPreemptedInMemory(ports, pod, node.name, victim);
      else bound.push(victim);
    }
    void this.evict(pod, ports, node.name, bound);
    for (const other of outranked) void nominate(ports, other, null);
  }

  private async evict(preemptor: Pod, ports: OutcomePorts, nodeName: string, victims: readonly Pod[]): Promise<void> {
    await nominate(ports, preemptor, nodeName);
    if (await evict(ports, preemptor, nodeName, victims)) return;
    // The victim stays, so there will be no event that revives the preemptor.
    this.parts.queue.tryAgain(preemptor);
    this.poke();
  }

  /**
   * Completes the reservations. This may take minutes if a disk must be created, so it doesn't count towards the limit of
   * concurrent binds. Meanwhile the nomination tells others, such as an autoscaler, that the node is going to be used (KEP-5278).
   */
  private async commit(decided: Pod, nodeName: string, reservations: readonly ReservedBy[], begun_ms: number): Promise<void> {
    const pod = { ...decided, status: { ...decided.status, nominatedNodeName: nodeName } };
    const announced = decided.status?.nominatedNodeName === nodeName ? undefined : nominate(this.profileOf(pod).ports, pod, nodeName);
    try {
      await this.preBinds.run(pod, reservations, announced);
    } catch (error) {
      this.forget(pod);
      await this.failed(pod, (error as Error).message);
      this.poke();
      return;
    }
    await this.bind(pod, nodeName, begun_ms);
  }

  private async bind(pod: Pod, nodeName: string, begun_ms: number): Promise<void> {
    const { queue, metrics } = this.parts;
    this.binds.set(podKey(pod), this.ports.clock.monotonic());
    try {
      const resources = podAmounts(pod).requested;
      const binders = this.parts.extenders.filter((extender) => extender.bind && extender.concerns(resources));
      await bind(this.profileOf(pod).ports, pod, nodeName, binders);
      metrics.attempts.inc({ result: "scheduled" });
      metrics.attemptDuration.observe((this.ports.clock.monotonic() - begun_ms) / 1000);
      queue.remove(pod);
    } catch (error) {
      this.forget(pod);
      if (isNotFound(error)) queue.remove(pod);
      else await this.failed(pod, (error as Error).message);
    } finally {
      this.binds.delete(podKey(pod));
      this.poke();
    }
  }

  /** Frees the room of a pod that could not be bound. Other pods may have been refused because of it. */
  private forget(pod: Pod): void {
    this.parts.cache.forget(pod);
    this.parts.queue.moved("pod-removed");
  }

  /** Tries the pod again later, because something went wrong that isn't about the nodes. */
  private async failed(pod: Pod, why: string): Promise<void> {
    this.parts.metrics.attempts.inc({ result: "error" });
    this.ports.log.warn("a pod could not be scheduled", { pod: podKey(pod), why });
    this.parts.queue.retry(pod);
    void this.withdrawNomination(pod);
    await reportUnscheduled(this.profileOf(pod).ports, pod, "SchedulerError", why);
  }
}
