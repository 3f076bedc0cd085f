import { isConditionTrue } from "@flotilla/api";
import type { Clock, Logger } from "@flotilla/base";
import type { Expectations, Injection } from "@flotilla/chaos-experiment";
import { nameList, shortenList } from "@flotilla/chaos-experiment";
import type { Metrics, Observations } from "../measure/metrics.ts";
import type { ClusterView } from "./cluster-view.ts";
import { findLeader, nextLeader } from "./leaders.ts";
import { NodeLosses } from "./node-losses.ts";
import { Replacements } from "./replacements.ts";

export interface RecoveryObserverDeps {
  clock: Clock;
  log: Logger;
  view: ClusterView;
  etcdLeader: () => Promise<string>;
  progress: (text: string, atMs: number) => void;
  /** Aborts at the end of the run. Events that are still pending then are reported as "never". */
  over: AbortSignal;
}

/** Callbacks that notify `RecoveryObserver` about an injection. */
export interface InjectionCallbacks {
  /** Reports the injection with its Unix time, and returns that time on the monotonic clock. */
  injected: (unixMs: number) => number;
  /** Reports that the fault is healed. */
  healed: () => void;
}

type Election = Observations["elections"][number];
type AwaitedMetric = keyof Observations["waitedMs"];
type EventTime = number | "never" | undefined;

/**
 * Observes how a cluster recovers: node failure detection, leader elections and pod replacement.
 */
export class RecoveryObserver {
  /** When the first target was hit. */
  injectedMs: number | undefined;
  private readonly deps: RecoveryObserverDeps;
  /** The record of lost nodes, which the first injection creates. */
  private losses: NodeLosses | undefined;
  private readonly replacements = new Replacements((pod) => this.deps.view.stalePods.has(pod));
  private readonly elections: Promise<Election | undefined>[] = [];
  private readonly detections: Promise<EventTime>[] = [];
  private readonly unlistings: Promise<EventTime>[] = [];
  private readonly reschedulings: Promise<EventTime>[] = [];
  private readonly waitedMs: Observations["waitedMs"] = {};

  constructor(deps: RecoveryObserverDeps) {
    this.deps = deps;
  }

  /** Starts observing the recovery from an injection. Call just before injecting. */
  async expect({ hits }: Injection): Promise<InjectionCallbacks> {
    const { clock, view, over } = this.deps;
    const leaders = await Promise.all(
      hits.leaders.map(async (component) => ({
        component,
        old: await findLeader(component, this.deps),
      })),
    );

    this.losses ??= new NodeLosses(clock, view.nodes, over);
    this.losses.expect(hits.nodes);

    const healed = new AbortController();
    const ended = AbortSignal.any([healed.signal, over]);
    const injected = Promise.withResolvers<number | undefined>();
    // If the injection fails, `injected` is never called.
    over.addEventListener("abort", () => injected.resolve(undefined), { once: true });
    for (const { component, old } of leaders) {
      this.elections.push(this.election(component, old, injected.promise, ended));
    }

    if (hits.nodes.length + hits.pods.length > 0) {
      const pods = () => view.pods.lister.list();
      this.replacements.expect(pods(), hits);
      const areUnlisted = () => this.replacements.areUnlisted(view.slices.lister.list(), pods());
      if (!areUnlisted()) {
        this.unlistings.push(
          this.measureTime(
            "endpoints",
            "the affected endpoints were removed",
            view.when(view.slices, areUnlisted, ended),
          ),
        );
      }
      if (this.replacements.any) {
        this.reschedulings.push(
          view.when(view.pods, () => this.replacements.areReady(pods()), over),
        );
      }
    }

    const isLost = (name: string) =>
      !isConditionTrue(view.nodes.lister.get(name)?.status?.conditions, "Ready");
    // A status that was NotReady before the fault doesn't show that it was detected.
    if (!hits.nodes.every(isLost)) {
      const what = `${nameList(hits.nodes)} ${hits.nodes.length > 1 ? "are" : "is"} NotReady`;
      this.detections.push(
        this.measureTime(
          "detection",
          what,
          view.when(view.nodes, () => hits.nodes.every(isLost), ended),
        ),
      );
    }

    return {
      injected: (unixMs) => {
        const atMs = clock.monotonic() - (clock.now() - unixMs);
        this.injectedMs = Math.min(this.injectedMs ?? atMs, atMs);
        injected.resolve(atMs);
        if (hits.isPowerFailure) view.stalePods.recordPowerFailure(hits.nodes);
        return atMs;
      },
      healed: () => {
        healed.abort();
        if (hits.nodes.length > 0) this.losses?.healed();
        this.replacements.nodesRecovered(hits.nodes);
        if (hits.pods.length > 0) this.replacements.podsSpared(view.pods.lister.list(), hits);
        view.recheck(); // the pods on these nodes may be ready already
      },
    };
  }

  /** Resolves when all elections are over and all pods replaced, or at the end of the run. */
  async results(): Promise<
    Pick<Observations, "elections" | "rescheduledMs" | "detectedMs" | "unlistedMs" | "waitedMs">
  > {
    const elections = (await Promise.all(this.elections)).filter(
      (election) => election !== undefined,
    );
    const detectedMs = latest(await Promise.all(this.detections));
    const unlistedMs = latest(await Promise.all(this.unlistings));
    const rescheduledMs = latest(await Promise.all(this.reschedulings));
    return { elections, detectedMs, unlistedMs, rescheduledMs, waitedMs: this.waitedMs };
  }

  /**
   * Returns the metrics about nodes that an experiment sets limits for. They would be noise in the
   * reports of others.
   */
  nodeMetrics({ notReadyNodes, evictionRate }: Expectations): Metrics {
    const { losses } = this;
    return {
      ...(notReadyNodes !== undefined && losses && { notReadyNodes: losses.notReadyNodes }),
      ...(evictionRate &&
        losses?.evictionRate !== undefined && { evictionRate: losses.evictionRate }),
    };
  }

  /** Names the pods that should replace lost ones and aren't ready. */
  stuck(): string[] {
    return [...shortenList(this.replacements.missing(this.deps.view.pods.lister.list()))];
  }

  /** Resolves to undefined if the fault ended before the cluster had to do this. */
  private async measureTime(
    metric: AwaitedMetric,
    what: string,
    occurrence: Promise<number | "never">,
  ): Promise<EventTime> {
    const atMs = await occurrence;
    if (atMs === "never") {
      return this.deps.over.aborted ? atMs : this.gaveUp(metric, this.injectedMs);
    }
    this.deps.progress(what, atMs);
    return atMs;
  }

  /**
   * Records how long an event had been pending when its fault ended, which may exceed its limit.
   */
  private gaveUp(metric: AwaitedMetric, sinceMs: number | undefined): undefined {
    if (sinceMs !== undefined) {
      this.waitedMs[metric] = Math.max(
        this.waitedMs[metric] ?? 0,
        this.deps.clock.monotonic() - sinceMs,
      );
    }
  }

  /** Resolves to undefined if the fault ended before a new leader was needed. */
  private async election(
    component: string,
    old: string,
    injected: Promise<number | undefined>,
    ended: AbortSignal,
  ): Promise<Election | undefined> {
    const next = await nextLeader(component, old, this.deps, ended);
    const hitMs = await injected;
    if (hitMs === undefined) return undefined;
    if (next === "never") {
      return this.deps.over.aborted
        ? { component, hitMs, electedMs: next }
        : this.gaveUp("election", hitMs);
    }
    this.deps.progress(`${component} is led by ${next.identity.split("_")[0]}`, next.atMs);
    return { component, hitMs, electedMs: next.atMs };
  }
}

function latest(times: readonly EventTime[]): EventTime {
  const known = times.filter((time) => time !== undefined);
  if (known.length === 0) return undefined;
  return known.includes("never") ? "never" : Math.max(...(known as number[]));
}
