import { setMaxListeners } from "node:events";
import { type Clock, errorMessage, type Logger, type Random, seededRandom } from "@flotilla/base";
import type { Experiment, Load } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import { ApiWatches } from "../histories/api-watches.ts";
import { EtcdHistory } from "../histories/etcd-history.ts";
import { etcdMembers } from "../histories/etcd-members.ts";
import { HOLD_MS } from "../measure/checks.ts";
import { isFailure, type Sample, type Series, seriesLabel } from "../measure/samples.ts";
import type { HistoryResult, Problem } from "../measure/verdict.ts";
import type { Attempt, RequestDeps } from "../watch/attempt.ts";
import { createHttpClient } from "../watch/client.ts";
import { type LoadClient, loadClients } from "../watch/loads.ts";
import { runOpenLoop } from "../watch/open-loop.ts";
import { type ProbeCaches, probeAttempt } from "../watch/probes.ts";
import { type RepeatOptions, repeat } from "../watch/repeat.ts";
import type { ClientPodsDeps } from "../workloads/client-pods.ts";
import { ContainerLoad } from "../workloads/container-load.ts";
import { trackChanges } from "./changes.ts";
import type { Control } from "./control.ts";

export interface ProbeRunnerDeps extends ProbeCaches, ClientPodsDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  api: ApiClient;
  control: Control;
  requests: RequestDeps;
  /** Called when a load or probe begins to fail, or works again. */
  onChange: (text: string, atMs: number) => void;
}

/** Runs all loads and probes of an experiment, and keeps their results. */
export class ProbeRunner {
  readonly series: Series[] = [];
  private readonly deps: ProbeRunnerDeps;
  private readonly stopped = new AbortController();
  private readonly recovering = new AbortController();
  private readonly loops: Promise<void>[] = [];
  private readonly clients: LoadClient[] = [];
  /** The start time of each request in flight. */
  private readonly waitingSinceMs = new Map<unknown, number>();
  private readonly skips: { atMs: number; count: number }[] = [];
  private readonly histories: { check(): Promise<HistoryResult> }[] = [];

  constructor(deps: ProbeRunnerDeps) {
    this.deps = deps;
    setMaxListeners(0, this.stopped.signal); // one for each probe and client
  }

  async start(experiment: Experiment): Promise<void> {
    const { requests } = this.deps;
    const { spec, metadata } = experiment;
    for (const probe of spec.steadyState) {
      const record = this.add({ name: probe.name, kind: "probe", phases: probe.when });
      const periodMs = durationToMs(probe.interval);
      this.loop(await probeAttempt(probe, requests, this.deps), record, {
        periodMs,
        timeoutMs: durationToMs(probe.timeout),
        speedUp: { signal: this.recovering.signal, periodMs: Math.min(periodMs, HOLD_MS) },
        cancelAtEnd: true,
      });
    }
    const histories = await this.startHistories(experiment);
    for (const load of spec.load) {
      if (load.http) {
        await this.startHttpLoad(load, load.http);
        continue;
      }
      if (load.container) {
        await this.startContainerLoad(metadata.name, load, load.container);
        continue;
      }

      const clients =
        histories.get(load.name)?.clients() ??
        (await loadClients(load, metadata.name, { ...requests, clock: this.deps.clock }));
      this.clients.push(...clients);
      const attempts = clients.map(({ attempt }) => attempt);
      this.runClients(load.api?.verb ?? "etcd", load, attempts);
    }
  }

  /** Repeats the attempts of a load's or workload's clients at its rate, until `stop`. */
  runClients(
    kind: Series["kind"],
    { name, perSecond, timeout }: Pick<Load, "name" | "perSecond" | "timeout">,
    attempts: Attempt[],
  ): void {
    const record =
      kind === "workload" ? this.addIntermittent({ name, kind }) : this.add({ name, kind });
    const options = {
      periodMs: (1000 * attempts.length) / perSecond,
      timeoutMs: durationToMs(timeout),
    };
    for (const attempt of attempts) {
      const onStart = (startMs: number) => void this.waitingSinceMs.set(attempt, startMs);
      const onEnd = (sample: Sample) => {
        this.waitingSinceMs.delete(attempt);
        record(sample);
      };
      this.loop(attempt, onEnd, { ...options, onStart });
    }
  }

  /** Returns the start time of the oldest in-flight load request, or Infinity if there is none. */
  oldestPendingMs(): number {
    return Math.min(...this.waitingSinceMs.values());
  }

  /**
   * Reports the HTTP requests that weren't sent since this time. An outage may have gone unnoticed
   * then.
   */
  findSkippedRequests(sinceMs: number): Problem[] {
    const skipped = this.skips.reduce(
      (sum, { atMs, count }) => (atMs > sinceMs ? sum + count : sum),
      0,
    );
    return skipped > 0
      ? [
          {
            kind: "unproven",
            reason: `${skipped} HTTP requests were not sent, because the experiment's process stalled`,
          },
        ]
      : [];
  }

  /**
   * Reports that the last fault has ended. Each probe then makes an attempt at once, and at least
   * one every `HOLD_MS`.
   */
  faultsEnded(): void {
    this.recovering.abort();
  }

  /**
   * Returns the maximum staleness of a cached API read since the fault started, or undefined if
   * there were none.
   */
  maxStaleness(sinceMs: number): number | undefined {
    const cachedReads = this.clients
      .flatMap(({ cachedReads = [] }) => cachedReads)
      .filter(({ atMs }) => atMs >= sinceMs);
    return cachedReads.length > 0
      ? cachedReads.reduce((oldest, { ageMs }) => Math.max(oldest, ageMs), 0)
      : undefined;
  }

  async stop(): Promise<void> {
    this.stopped.abort();
    await Promise.all(this.loops);
  }

  /** Checks the histories of the etcd clients and watches. Call after `stop`. */
  check(): Promise<HistoryResult[]> {
    return Promise.all(this.histories.map((history) => history.check()));
  }

  /**
   * Returns the acknowledged writes that were lost, and deletes the loads' objects. Call after
   * `check`.
   */
  async lostWrites(): Promise<string[]> {
    const results = await Promise.all(this.clients.map(({ finish }) => finish()));
    return results.filter((lost) => lost !== undefined);
  }

  /** Starts recording the histories to validate. Returns them by load name. */
  private async startHistories({ metadata, spec }: Experiment): Promise<Map<string, EtcdHistory>> {
    const { clock, random, log, control, requests } = this.deps;
    const loads = spec.load.filter(({ etcd }) => etcd);
    const watchesApi = spec.expect.watches && spec.load.some(({ api }) => api?.verb === "write");
    const histories = new Map<string, EtcdHistory>();
    if (loads.length === 0 && !watchesApi) return histories;
    const members = await etcdMembers(await control.etcdAccess(), requests.openTunnel);
    for (const load of loads) {
      const history = new EtcdHistory({ clock, random, log, members }, load, metadata.name);
      await history.start();
      histories.set(load.name, history);
      this.histories.push(history);
    }
    if (watchesApi) {
      const watches = new ApiWatches(
        { clock, log, connectApi: requests.connectApi, members },
        metadata.name,
      );
      await watches.start();
      this.histories.push(watches);
    }
    return histories;
  }

  private async startHttpLoad(
    { name, perSecond, clients, timeout }: Load,
    http: NonNullable<Load["http"]>,
  ): Promise<void> {
    const { clock, requests } = this.deps;
    // Drawing from the run's generator would make the targets of faults depend on the number of
    // requests.
    const random = seededRandom(1);
    const kinds =
      http.connections === "both" ? (["new", "keep-alive"] as const) : [http.connections];

    const lanes: { attempt: Attempt; close: () => void; record: (sample: Sample) => void }[] = [];
    for (const connections of kinds) {
      const client = await createHttpClient(http, connections === "new" ? 0 : clients, requests);
      lanes.push({ ...client, record: this.addIntermittent({ name, kind: "http", connections }) });
    }

    // If the kinds strictly alternated, a round-robin proxy would put all kept-alive connections on
    // every second pod.
    const turns: typeof lanes = [];
    const options = {
      startMs: clock.monotonic(),
      periodMs: 1000 / perSecond,
      timeoutMs: durationToMs(timeout),
      onSkip: (count: number) => void this.skips.push({ atMs: clock.monotonic(), count }),
      onStart: (scheduledMs: number) => {
        turns.shift();
        if (turns.length === 0) turns.push(...(random.next() < 0.5 ? lanes : lanes.toReversed()));
        const { record } = turns[0]!;

        const request = Symbol();
        this.waitingSinceMs.set(request, scheduledMs);
        return (sample: Sample) => {
          this.waitingSinceMs.delete(request);
          record(sample);
        };
      },
    };

    const loop = runOpenLoop(
      clock,
      (signal) => turns[0]!.attempt(signal),
      options,
      this.stopped.signal,
    );
    this.loops.push(
      loop.finally(() => {
        for (const { close } of lanes) close();
      }),
    );
  }

  private async startContainerLoad(
    experiment: string,
    load: Load,
    container: NonNullable<Load["container"]>,
  ): Promise<void> {
    const generator = new ContainerLoad(this.deps, experiment, load, container);
    const deletePod = () =>
      generator
        .delete()
        .catch((error) =>
          this.deps.log.warn("can't delete a load's pod", { error: errorMessage(error) }),
        );

    await generator.create().catch(async (error) => {
      await deletePod();
      throw new Error(`load ${load.name}: ${errorMessage(error)}`, { cause: error });
    });
    const record = this.addIntermittent({ name: load.name, kind: "http" });
    this.loops.push(generator.run(record, this.stopped.signal).finally(deletePod));
  }

  /**
   * Adds a series, and returns a function that records its samples. Failures that are close
   * together are announced as one event, because successes and failures alternate while one pod is
   * down or transactions conflict.
   */
  private addIntermittent(description: Omit<Series, "samples">): (sample: Sample) => void {
    const record = this.add(description, { reportsChanges: false });
    const announce = (text: string, { endMs }: Sample) =>
      this.deps.onChange(`${seriesLabel(description)}: ${text}`, endMs);
    let outage: { failed: number; last: Sample } | undefined;

    return (sample) => {
      record(sample);

      if (isFailure(sample)) {
        if (!outage) {
          announce(`${sample.error}`, sample);
        } else if (outage.failed > 1) {
          delete outage.last.output;
        }
        outage = { failed: (outage?.failed ?? 0) + 1, last: sample };
      } else if (outage && sample.endMs >= outage.last.endMs + HOLD_MS) {
        announce(`has worked for ${HOLD_MS / 1000} s, after ${outage.failed} failed`, sample);
        outage = undefined;
      }
    };
  }

  private add(
    description: Omit<Series, "samples">,
    { reportsChanges = true } = {},
  ): (sample: Sample) => void {
    const { name } = description;
    const samples: Sample[] = [];
    this.series.push({ ...description, samples });
    const describeChange = trackChanges();
    return (sample) => {
      if (sample.error && samples.at(-2)?.error) delete samples.at(-1)?.output;
      samples.push(sample);

      const change = reportsChanges && describeChange(sample);
      if (change) this.deps.onChange(`${name}: ${change}`, sample.endMs);
    };
  }

  private loop(
    attempt: LoadClient["attempt"],
    record: (sample: Sample) => void,
    options: RepeatOptions,
  ): void {
    this.loops.push(repeat(this.deps.clock, attempt, options, record, this.stopped.signal));
  }
}
