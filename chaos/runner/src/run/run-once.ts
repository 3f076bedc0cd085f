import {
  allOrFirstError,
  type Clock,
  errorMessage,
  type Logger,
  type Random,
  sleep,
  waitFor,
} from "@flotilla/base";
import type { Expectations, Experiment, Injection } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import { ConnectionError } from "@flotilla/client/client-go.ts";
import { type CpuStats, HostLoad } from "@flotilla/process";
import { describeError } from "@flotilla/process/terminal.ts";
import { type CollectedLogs, LogCollector } from "../logs/collector.ts";
import { BASELINE_MS, omitOrdinaryFailures } from "../measure/baseline.ts";
import {
  afterFaults,
  beforeFaults,
  brokenContinuous,
  countsIn,
  failingNow,
  recoveredLate,
  unobservedDuring,
} from "../measure/checks.ts";
import {
  type Metrics,
  measure,
  measureRequests,
  type Observations,
  type RequestMetrics,
} from "../measure/metrics.ts";
import type { Series } from "../measure/samples.ts";
import {
  type ClientWorkloadProgress,
  INTERRUPTED,
  type Problem,
  type RunResult,
} from "../measure/verdict.ts";
import type { ApplyManifests } from "../operations/wait.ts";
import { type RoleHistory, RoleTracker } from "../roles/tracker.ts";
import { AlertWatch } from "../watch/alerts.ts";
import type { RequestDeps } from "../watch/attempt.ts";
import { ClusterView } from "../watch/cluster-view.ts";
import { type InjectionCallbacks, RecoveryObserver } from "../watch/recovery-observer.ts";
import type { FaultPeriod } from "../workloads/circumstances.ts";
import type { ClientWorkloadHost } from "../workloads/client-pods.ts";
import { type Checked, ClientWorkloads } from "../workloads/workloads.ts";
import { runBeforeFaults } from "./before-faults.ts";
import type { Control } from "./control.ts";
import { readContext, watchedObjects } from "./fault-context.ts";
import { LeasedFault } from "./leased-fault.ts";
import { preparePods } from "./preparation.ts";
import { ProbeRunner } from "./probe-runner.ts";
import { redactResults } from "./redact-run.ts";
import type { StepDeps } from "./steps/deps.ts";
import { runWorkflow } from "./workflow.ts";

export interface RunDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  api: ApiClient;
  control: Control;
  requests: RequestDeps;
  workloadHost: ClientWorkloadHost;
  applyManifests?: ApplyManifests | undefined;
  /** The roles whose command may run in privileged pods, as `requireConsent` returns them. */
  privilegedRoles?: readonly string[];
  /** Measures the host's CPU load. */
  cpuStats: CpuStats;
  /** Reports progress to the user. `atMs` is on the monotonic clock. */
  progress: (text: string, atMs: number) => void;
  /** Called when a run starts, with a function that returns what is known of it so far. */
  onStart?: (progress: () => RunProgress) => void;
  /** Called when the experiment's snapshot has been restored. */
  onRestore?: () => Promise<void>;
  /** Aborts when the user interrupts the run. */
  signal: AbortSignal;
}

/** Everything about a run that its report shows. */
export interface Run extends RunResult {
  observations: Observations;
  /**
   * Events with `mark` are drawn in the timeline. The others only note that a load or probe started
   * failing or recovered.
   */
  events: { atMs: number; text: string; mark: boolean }[];
  /** Whether all probes, loads and workloads worked again in the end. */
  hasRecovered: boolean;
  roles: RoleHistory[];
  faults: readonly FaultPeriod[];
  logs: CollectedLogs;
  /** Hides Secrets and the host's paths. The other fields have been through it. */
  redact: (text: string) => string;
}

/** What a run's timeline shows. Before the first fault, `injectedMs` is the start of the run. */
export interface RunProgress extends Pick<Run, "events" | "roles" | "faults"> {
  observations: Pick<Observations, "injectedMs" | "endMs" | "series"> & { steadyMs?: number };
  workloads: readonly ClientWorkloadProgress[];
}

const STEADY_STATE_TIMEOUT_MS = 60_000;
/**
 * How long to wait for containers to restart. The kubelet's restart backoff is up to five minutes.
 */
const RESTART_TIMEOUT_MS = 330_000;
const RESTART_POLL_INTERVAL_MS = 250;
const NEEDS_FAULT_AGENT = new Set([
  "NetworkChaos",
  "HTTPChaos",
  "DNSChaos",
  "StressChaos",
  "TimeChaos",
  "PhysicalMachineChaos",
  "Schedule",
]);
const POLL_INTERVAL_MS = 50;

/**
 * Runs an experiment once. Failures are returned in the result, so that a report is always written.
 */
export async function runOnce(experiment: Experiment, seed: number, deps: RunDeps): Promise<Run> {
  const run = new ExperimentRun(experiment, seed, deps);
  deps.onStart?.(() => run.getProgress());

  try {
    await run.prepareCluster();
    await run.startProbesAndWorkloads();
    const steadyMs = await run.waitForSteadyState();

    const alerts = await run.watchAlerts();
    await run.measureBaseline();
    await runBeforeFaults(experiment, deps);

    await run.injectFaults();
    await run.waitForRecovery(steadyMs, alerts);
  } catch (error) {
    run.abort(error);
  }

  const observations = await run.stopObserving();
  const checks = await run.checkCorrectness(observations);
  await run.cleanUp();
  return run.analyze(observations, checks);
}

interface Recovery {
  /** Whether all probes, loads and workloads work again. */
  isSteady: boolean;
  faultsEndedMs: number;
  problems: Problem[];
  stuck: string[];
}

interface Checks extends Pick<RunResult, "histories" | "lostWrites"> {
  workloads: Checked;
}

/** The steps of `runOnce`, in order, and what they have recorded so far. */
class ExperimentRun {
  private readonly experiment: Experiment;
  private readonly seed: number;
  private readonly deps: RunDeps;
  /** Names the experiment in `flotilla chaos ls`. */
  private readonly owner: string;
  private readonly startMs: number;

  private readonly view: ClusterView;
  private readonly collector: LogCollector;
  private readonly probeRunner: ProbeRunner;
  private readonly observer: RecoveryObserver;
  private readonly load: HostLoad;
  private readonly roleTracker: RoleTracker;
  private readonly workloads: ClientWorkloads;

  /** Stops everything that watches the cluster. */
  private readonly finished = new AbortController();
  private readonly preparations: LeasedFault[] = [];
  private trackingRoles: Promise<void> | undefined;

  // Any step may fail, and the report shows what was known by then.
  private readonly events: Run["events"] = [];
  private readonly problems: Problem[] = [];
  private steadyMs: number | undefined;
  private impacts: RunResult["impacts"] = [];
  private recovery: Recovery | undefined;
  private aborted: string | undefined;

  constructor(experiment: Experiment, seed: number, deps: RunDeps) {
    const { clock, api, control, log, privilegedRoles } = deps;
    const { progress } = this;
    this.experiment = experiment;
    this.seed = seed;
    this.deps = deps;
    this.owner = `experiment ${experiment.metadata.name}`;

    const view = new ClusterView(deps);
    const listPods = () => view.pods.lister.list();
    this.view = view;
    this.collector = new LogCollector(deps, experiment, view.pods, view.nodes.lister);

    this.probeRunner = new ProbeRunner({
      ...deps,
      nodes: view.nodes.lister,
      stalePods: view.stalePods,
      onChange: (text, atMs) => this.recordEvent({ atMs, text, mark: false }),
    });
    this.observer = new RecoveryObserver({
      clock,
      log,
      view,
      etcdLeader: () => control.leader("etcd"),
      progress,
      over: this.finished.signal,
    });
    this.load = new HostLoad(clock, deps.cpuStats);

    this.roleTracker = new RoleTracker(experiment.spec.roles, {
      clock,
      api,
      progress,
      privilegedRoles,
      execInPod: (request) => control.execInPod(request),
      findLeader: (workload) => this.workloads.findLeader(workload),
      pods: listPods,
      slices: () => view.slices.lister.list(),
    });
    this.workloads = new ClientWorkloads({ ...deps, progress }, experiment, listPods);
    this.startMs = clock.monotonic();
  }

  /**
   * Prepares the cluster for the run, doing everything that would distort the measurements if it
   * happened later.
   */
  async prepareCluster(): Promise<void> {
    const { deps, experiment, owner, preparations, view } = this;
    const { clock, control, signal } = deps;
    const { spec } = experiment;

    if (spec.snapshot) await startFromSnapshot(spec.snapshot, deps, this.load);
    if (spec.faults.templates.some(({ upgrade }) => upgrade)) {
      await control.saveBeforeUpgrade(signal).finally(this.load.suspend());
    }
    if (spec.restartBackOff === "none") await suspendBackOff(deps, owner, preparations);
    await waitForComponents(control, clock, this.progress, signal);

    await view.start(this.finished.signal);
    await preparePods(
      experiment,
      { view, owner, held: preparations },
      {
        ...deps,
        progress: (text) => deps.progress(text, clock.monotonic()),
      },
    );

    // That starts a process on every node, which killing and pausing don't need.
    if (spec.faults.templates.some(({ templateType }) => NEEDS_FAULT_AGENT.has(templateType))) {
      await control.prepareFaults();
    }
  }

  async startProbesAndWorkloads(): Promise<void> {
    await Promise.all([this.probeRunner.start(this.experiment), this.collector.start()]);
    await this.workloads.start((workload, attempts) =>
      this.probeRunner.runClients("workload", workload, attempts),
    );
  }

  /** Waits for the steady state, and returns when it was reached, on the monotonic clock. */
  async waitForSteadyState(): Promise<number> {
    const { clock, signal } = this.deps;
    const polling = { intervalMs: POLL_INTERVAL_MS, signal };
    const problems = await waitFor(clock, polling, ({ waitedMs }) => {
      // The first attempt has its own timeout.
      const failing = beforeFaults(this.probeRunner.series);
      return failing?.length === 0 || waitedMs > STEADY_STATE_TIMEOUT_MS ? failing : undefined;
    });
    if (!problems) throw new Error(INTERRUPTED);

    this.problems.push(...problems);
    if (this.problems.length > 0) {
      throw new Error("the steady state was not reached before the fault");
    }

    this.steadyMs = clock.monotonic();
    return this.steadyMs;
  }

  async watchAlerts(): Promise<AlertWatch[]> {
    const deps = {
      ...this.deps,
      progress: this.progress,
      injectedMs: () => this.observer.injectedMs,
      signal: AbortSignal.any([this.deps.signal, this.finished.signal]),
    };
    const expected = this.experiment.spec.expect.alerts ?? [];

    const alerts = expected.map((alert) => new AlertWatch(alert, deps));
    for (const alert of alerts) await alert.prepare();
    return alerts;
  }

  /** Records the roles, latencies and failures of the undisturbed application. */
  async measureBaseline(): Promise<void> {
    this.trackingRoles = this.roleTracker.run(this.finished.signal);
    await sleep(this.deps.clock, BASELINE_MS, this.deps.signal);
  }

  /** Runs the workflow of faults. They are healed when this settles. */
  async injectFaults(): Promise<void> {
    const { clock, signal } = this.deps;
    const { abortWhen, faults } = this.experiment.spec;

    const workflowFinished = new AbortController();
    const failing =
      abortWhen &&
      watchAbortCondition(abortWhen, this.probeRunner.series, {
        clock,
        report: this.report,
        stop: workflowFinished.signal,
      });
    const stepDeps = this.createStepDeps(AbortSignal.any(failing ? [signal, failing] : [signal]));

    const result = await runWorkflow(faults, stepDeps).finally(() => workflowFinished.abort());
    this.impacts = result.impacts;
    if (result.failure) throw result.failure.error;
    if (failing?.aborted) throw failing.reason;
  }

  /** Waits concurrently for the steady state, the expected alerts, and a holder for each role. */
  async waitForRecovery(steadyMs: number, alerts: readonly AlertWatch[]): Promise<void> {
    const { signal } = this.deps;
    const { expect, recoveryTimeout = expect.recovery } = this.experiment.spec;

    const unheld = this.roleTracker.waitUntilHeld(durationToMs(recoveryTimeout), signal);
    const alerted = Promise.all(alerts.map((alert) => alert.result()));
    this.recovery = await this.waitUntilSteadyAgain(steadyMs, alerted);

    this.problems.push(...this.recovery.problems, ...(await alerted).flat());
    for (const problem of await unheld) {
      this.report({ kind: "unavailable", reason: `after the faults, ${problem}` });
    }
    signal.throwIfAborted();
  }

  abort(error: unknown): void {
    const context = error instanceof ConnectionError ? "a request to the API server failed: " : "";
    this.aborted = this.deps.signal.aborted ? INTERRUPTED : context + describeError(error);
  }

  async stopObserving(): Promise<Observations> {
    const { observer, probeRunner } = this;
    const endMs = this.deps.clock.monotonic();
    await probeRunner.stop();
    this.finished.abort();
    this.load.stop();

    // In a run without a fault, the time of the fault is the end.
    const injectedMs = observer.injectedMs ?? endMs;
    return {
      steadyMs: this.steadyMs ?? endMs,
      injectedMs,
      endMs,
      series: probeRunner.series,
      oldestMs: probeRunner.maxStaleness(injectedMs),
      ...(await observer.results()),
      faultsEndedMs: this.recovery?.faultsEndedMs,
    };
  }

  /** Reads the data back, and checks the histories for anomalies. */
  async checkCorrectness(observations: Observations): Promise<Checks> {
    const { problems, probeRunner } = this;

    const workloads = await this.workloads.finish(observations, this.recovery);
    if (workloads.isInterrupted) this.aborted = INTERRUPTED;
    problems.unshift(...workloads.problems);

    const histories = await probeRunner.check();
    problems.push(
      ...brokenContinuous(probeRunner.series, observations),
      ...probeRunner.findSkippedRequests(observations.steadyMs),
    );

    const lostWrites = await findLostWrites(probeRunner, this.report);
    return { workloads, histories, lostWrites };
  }

  async cleanUp(): Promise<void> {
    await Promise.all(this.preparations.map((preparation) => preparation.release()));
    await this.trackingRoles;
  }

  /** Computes the metrics, and collects the logs for the report. */
  async analyze(observations: Observations, checks: Checks): Promise<Run> {
    const { aborted, collector, events, experiment, problems, observer } = this;
    const { results: workloads, metrics } = checks.workloads;
    const { redact } = collector;

    const roles = this.roleTracker.histories();
    events.sort((a, b) => a.atMs - b.atMs);
    const measured = measureRun(observations, observer, experiment.spec.expect, metrics);
    const logs = await collector.finish(listKeyMoments(observations.injectedMs, workloads, events));

    return {
      seed: this.seed,
      ...measured,
      waitedMs: observations.waitedMs,
      impacts: this.impacts,
      lostWrites: checks.lostWrites,
      stuck: this.recovery?.stuck ?? [],
      histories: checks.histories,
      ...redactResults({ problems, workloads, aborted, events }, redact),
      load: this.load.summary(),
      observations,
      hasRecovered: this.recovery?.isSteady ?? false,
      roles,
      faults: this.workloads.faults,
      logs,
      redact,
    };
  }

  getProgress(): RunProgress {
    const injectedMs = this.observer.injectedMs ?? this.startMs;
    const endMs = this.deps.clock.monotonic();
    return {
      observations: { injectedMs, endMs, series: this.probeRunner.series },
      events: this.events.toSorted((a, b) => a.atMs - b.atMs),
      roles: this.roleTracker.histories(),
      faults: this.workloads.faults,
      workloads: this.workloads.progress(injectedMs),
    };
  }

  private createStepDeps(signal: AbortSignal): StepDeps {
    const { collector, deps, load, observer, roleTracker, view, workloads } = this;
    return {
      clock: deps.clock,
      control: deps.control,
      requests: deps.requests,
      readFile: deps.workloadHost.readFile,
      applyManifests: deps.applyManifests,
      owner: this.owner,
      progress: this.progress,
      report: this.report,
      signal,
      hasInjected: () => observer.injectedMs !== undefined,
      waitForFailover: (role, until) => roleTracker.waitForFailover(role, until),

      async context(names, until) {
        const roles = await roleTracker.resolve(names, until);
        return { ...(await readContext(deps, "default", watchedObjects(view))), roles };
      },

      async onInjection(injection) {
        collector.addTarget(injection);
        return workloads.observe(injection, await observeInjection(injection, observer, load));
      },
    };
  }

  /**
   * Waits until the steady state holds again after the faults, or the recovery timeout expires.
   * @throws Error if interrupted
   */
  private async waitUntilSteadyAgain(
    steadyMs: number,
    alerted: Promise<unknown>,
  ): Promise<Recovery> {
    const { observer, probeRunner, progress } = this;
    const { clock, signal } = this.deps;
    const { series } = probeRunner;
    const { expect, recoveryTimeout: timeout = expect.recovery } = this.experiment.spec;
    const timeoutMs = durationToMs(timeout);

    const endedMs = clock.monotonic();
    probeRunner.faultsEnded();

    // Recovery and the steady state share one timeout.
    await Promise.race([observer.results(), sleep(clock, timeoutMs, signal, this.finished.signal)]);
    // The probes keep running until the expected alerts are decided, so the steady state must
    // be proved after that.
    await alerted;

    const judged = () => series.map((each) => omitOrdinaryFailures(each, steadyMs, endedMs));
    const decide = () =>
      afterFaults(
        judged(),
        endedMs,
        endedMs + timeoutMs,
        clock.monotonic(),
        probeRunner.oldestPendingMs(),
      );
    const unrecovered = await waitFor(clock, { intervalMs: POLL_INTERVAL_MS, signal }, decide);
    if (!unrecovered) throw new Error(INTERRUPTED);

    const stuck = observer.stuck();
    const problems = unrecovered.map(({ reason }) => reason);
    if (stuck.length > 0) problems.push(`pods without a ready replacement: ${stuck.join(", ")}`);
    if (problems.length > 0) progress(`not recovered after ${timeout}: ${problems.join("; ")}`);

    const firstMs = observer.injectedMs ?? endedMs;
    const wasSustained = this.impacts.some(({ healMs }) => healMs !== undefined);
    const unobserved = wasSustained ? unobservedDuring(series, firstMs, endedMs) : [];
    const late = recoveredLate(series, firstMs, durationToMs(expect.recovery));
    return {
      isSteady: unrecovered.length === 0,
      faultsEndedMs: endedMs,
      problems: [...unrecovered, ...late, ...unobserved],
      stuck,
    };
  }

  private recordEvent(event: Run["events"][number]): void {
    const text = this.collector.redact(event.text);
    this.events.push({ ...event, text });
    this.deps.progress(text, event.atMs);
  }

  /** Prints a line, and marks it in the timeline. */
  private readonly progress = (text: string, atMs = this.deps.clock.monotonic()): void =>
    this.recordEvent({ atMs, text, mark: true });

  private readonly report = (problem: Problem): void => {
    this.problems.push(problem);
  };
}

function measureRun(
  observations: Observations,
  observer: RecoveryObserver,
  expect: Expectations,
  ofWorkloads: Metrics,
): RequestMetrics {
  const { metrics, sources } = measureRequests(observations, expect);
  if (observer.injectedMs === undefined) return { metrics, sources };

  return {
    metrics: {
      ...measure(observations),
      ...metrics,
      ...observer.nodeMetrics(expect),
      ...ofWorkloads,
    },
    sources,
  };
}

/**
 * Finds acknowledged API writes that are missing. If the written data can't be read back, it is
 * unknown whether a write was lost. That is reported as a problem.
 */
function findLostWrites(
  probeRunner: ProbeRunner,
  report: (problem: Problem) => void,
): Promise<RunResult["lostWrites"]> {
  return probeRunner.lostWrites().catch((error) => {
    report({
      kind: "unavailable",
      reason: `failed to read back the written data: ${errorMessage(error)}`,
    });
    return [];
  });
}

/** Returns the times around which logs are of interest, on the monotonic clock. */
function listKeyMoments(
  injectedMs: number,
  workloads: readonly ClientWorkloadProgress[],
  events: Run["events"],
): number[] {
  const periods = workloads.flatMap(({ anomalies }) =>
    anomalies
      .map(({ period }) => period)
      .filter((period) => period !== undefined)
      .flatMap(({ fromMs, toMs }) => [fromMs, toMs]),
  );
  const marks = events
    .filter(({ mark, atMs }) => mark && atMs >= injectedMs)
    .map(({ atMs }) => atMs);
  return [injectedMs, ...periods.map((atMs) => injectedMs + atMs), ...marks];
}

/** Starts observing the cluster's recovery from an injection. */
async function observeInjection(
  injection: Injection,
  observer: RecoveryObserver,
  load: HostLoad,
): Promise<InjectionCallbacks> {
  const watched = await observer.expect(injection);
  if (!consumesCpu(injection)) return watched;
  const resumeMeasuring = load.suspend();
  const healed = () => {
    resumeMeasuring();
    watched.healed();
  };
  return { ...watched, healed };
}

/** Returns whether a fault consumes CPU itself, so that its load must not count as a busy host. */
const consumesCpu = (injection: Injection): boolean =>
  injection.kind === "sustained" &&
  injection.fault.kind?.$case === "stress" &&
  injection.fault.kind.value.cpuWorkers > 0;

/**
 * Restores the experiment's snapshot. A restore isn't part of the run: neither its timeline nor its
 * measurement of the host's load has it.
 */
async function startFromSnapshot(
  name: string,
  { clock, control, progress, onRestore, signal }: RunDeps,
  load: HostLoad,
): Promise<void> {
  progress(`restoring snapshot ${name}`, clock.monotonic());
  const onReboot = (text: string) => progress(text, clock.monotonic());
  await control.restoreSnapshot(name, signal, onReboot).finally(load.suspend());
  await onRestore?.();
}

/** Disables the restart backoff of the kubelets on real nodes. */
async function suspendBackOff(
  { control, clock }: RunDeps,
  owner: string,
  held: LeasedFault[],
): Promise<void> {
  const { nodes } = await control.status();
  const suspend = async (node: string) => {
    const fault = { kind: { $case: "restart", value: { node } } } as const;
    held.push(await LeasedFault.begin(control, clock, fault, owner));
  };

  // If one node fails, the leases of the others must still be released.
  await allOrFirstError(
    nodes.filter(({ runtime }) => runtime !== "hollow").map(({ name }) => suspend(name)),
  );
}

/**
 * Waits until every component is running. One killed by an earlier experiment may still be in
 * restart backoff, and losing a second etcd member then would lose quorum.
 */
async function waitForComponents(
  control: Control,
  clock: Clock,
  progress: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  let missing: string[] = [];
  const polling = { timeoutMs: RESTART_TIMEOUT_MS, intervalMs: RESTART_POLL_INTERVAL_MS, signal };
  const areRunning = await waitFor(clock, polling, async ({ attempt }) => {
    const { nodes, components } = await control.status();
    const up = new Set(nodes.filter(({ state }) => state === "running").map(({ name }) => name));
    missing = components
      .filter(({ node, state }) => up.has(node) && state === "exited")
      .map(({ name }) => name);
    if (missing.length === 0) return true;
    if (attempt === 0) progress(`waiting until ${missing.join(", ")} is running again`);
    return false;
  });
  if (!areRunning && !signal.aborted) throw new Error(`${missing.join(", ")} did not restart`);
}

/**
 * Returns a signal that aborts with an Error once something has failed for longer than `abortWhen`
 * allows, without a break.
 */
function watchAbortCondition(
  { failingFor: limit, probes }: NonNullable<Experiment["spec"]["abortWhen"]>,
  series: readonly Series[],
  { clock, report, stop }: Pick<StepDeps, "clock" | "report"> & { stop: AbortSignal },
): AbortSignal {
  const counted = series.filter((each) =>
    probes ? each.kind === "probe" && probes.includes(each.name) : countsIn(each, "after"),
  );
  const limitMs = durationToMs(limit);
  const abort = new AbortController();
  void (async () => {
    let sinceMs: number | undefined;
    for (; !stop.aborted; await sleep(clock, POLL_INTERVAL_MS, stop)) {
      const failing = failingNow(counted);
      sinceMs = failing.length > 0 ? (sinceMs ?? clock.monotonic()) : undefined;
      if (sinceMs === undefined || clock.monotonic() - sinceMs <= limitMs) continue;
      for (const problem of failing) report(problem);
      return abort.abort(new Error(`abortWhen: a probe or load failed for longer than ${limit}`));
    }
  })();
  return abort.signal;
}
