import { type Clock, errorMessage, type Logger, type Random, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { type CpuStats, HostLoad } from "@flotilla/process";
import { type Evidence, EvidenceCollector } from "../evidence/collector.ts";
import type { Role } from "../experiment/roles.ts";
import type { Expectations, Experiment } from "../experiment/types.ts";
import { durationToMs } from "../kinds/duration.ts";
import type { Injection } from "../kinds/fault-kind.ts";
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
  type Finding,
  INTERRUPTED,
  type RunResult,
  type WorkloadProgress,
} from "../measure/verdict.ts";
import { type RoleHistory, RoleTracker } from "../roles/tracker.ts";
import { AlertWatch } from "../watch/alerts.ts";
import type { RequestDeps } from "../watch/attempt.ts";
import { ClusterView } from "../watch/cluster-view.ts";
import { type InjectionCallbacks, RecoveryObserver } from "../watch/recovery-observer.ts";
import type { FaultPeriod } from "../workloads/circumstances.ts";
import type { WorkloadHost } from "../workloads/client-pods.ts";
import { Workloads } from "../workloads/workloads.ts";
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
  workloadHost: WorkloadHost;
  /** The result of `requireConsent`. */
  privilegedRoles?: readonly string[];
  /** Measures the host's CPU load. */
  cpuStats: CpuStats;
  /** Reports progress to the user. `atMs` is on the monotonic clock. */
  progress: (text: string, atMs: number) => void;
  /** Called when a run starts, with a function that returns what is known of it so far. */
  onStart?: (progress: () => RunProgress) => void;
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
  roles: RoleHistory[];
  faults: readonly FaultPeriod[];
  evidence: Evidence;
  /** Hides Secrets and the host's paths. The other fields have been through it. */
  redact: (text: string) => string;
}

/** What a run's timeline shows. Before the first fault, `injectedMs` is the start of the run. */
export interface RunProgress extends Pick<Run, "events" | "roles" | "faults"> {
  observations: Pick<Observations, "injectedMs" | "endMs" | "series"> & { steadyMs?: number };
  workloads: readonly WorkloadProgress[];
}

const STEADY_STATE_TIMEOUT_MS = 60_000;
/** The kubelet's restart backoff is up to five minutes. */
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
  const { clock, control, signal } = deps;
  const { spec, metadata } = experiment;
  const events: Run["events"] = [];
  const view = new ClusterView(deps);
  const collector = new EvidenceCollector(deps, experiment, view.pods, view.nodes.lister);
  const { redact } = collector;

  const recordEvent = (mark: boolean) => (text: string, atMs: number) => {
    events.push({ atMs, text: redact(text), mark });
    deps.progress(redact(text), atMs);
  };
  const progress = (text: string, atMs = clock.monotonic()) => recordEvent(true)(text, atMs);

  const runFinished = new AbortController();
  const probeRunner = new ProbeRunner({
    ...deps,
    nodes: view.nodes.lister,
    stalePods: view.stalePods,
    onChange: recordEvent(false),
  });
  const etcdLeader = () => control.leader("etcd");
  const observer = new RecoveryObserver({
    clock,
    log: deps.log,
    view,
    etcdLeader,
    progress,
    over: runFinished.signal,
  });
  const load = new HostLoad(clock, deps.cpuStats);

  const roleTracker = trackRoles(spec.roles, view, deps, progress);
  let trackingRoles: Promise<void> | undefined;
  const context: StepDeps["context"] = async (names, signal) => {
    const roles = await roleTracker.resolve(names, signal);
    return { ...(await readContext(deps, "default", watchedObjects(view))), roles };
  };
  const workloads = new Workloads({ ...deps, progress }, experiment, () => view.pods.lister.list());
  const { series } = probeRunner;

  const preparations: LeasedFault[] = [];
  const findings: Finding[] = [];
  const report = (finding: Finding) => void findings.push(finding);
  let proofs: RunResult["proofs"] = [];
  let recovery: Recovery | undefined;
  let aborted: string | undefined;
  let steadyMs: number | undefined;
  const owner = `experiment ${metadata.name}`;

  deps.onStart?.(progressOf(clock, { events, series, observer, roleTracker, workloads }));

  try {
    if (spec.snapshot) await startFromSnapshot(spec.snapshot, deps, load);
    if (spec.restartBackOff === "none")
      preparations.push(...(await suspendBackOff(control, clock, owner)));
    await waitForComponents(control, clock, progress, signal);
    await view.start(runFinished.signal);
    await preparePods(experiment, view, owner, preparations, {
      ...deps,
      progress: (text) => deps.progress(text, clock.monotonic()),
    });
    // That starts a process on every node, which killing and pausing don't need. Later, it would
    // count as the loads' latency.
    if (spec.faults.templates.some(({ templateType }) => NEEDS_FAULT_AGENT.has(templateType)))
      await control.prepareFaults();
    await Promise.all([probeRunner.start(experiment), collector.start()]);
    await workloads.start((workload, attempts) =>
      probeRunner.runClients("workload", workload, attempts),
    );
    findings.push(...(await waitForSteadyState(series, clock, signal)));
    if (findings.length > 0) throw new Error("the steady state was not reached before the fault");
    steadyMs = clock.monotonic();

    const alertDeps = {
      ...deps,
      progress,
      injectedMs: () => observer.injectedMs,
      signal: AbortSignal.any([signal, runFinished.signal]),
    };
    const alerts = (spec.expect.alerts ?? []).map((alert) => new AlertWatch(alert, alertDeps));
    for (const alert of alerts) await alert.prepare();

    trackingRoles = roleTracker.run(runFinished.signal);
    await sleep(clock, BASELINE_MS, signal);
    await runBeforeFaults(experiment, deps);

    const workflowFinished = new AbortController();
    const failing =
      spec.abortWhen && failingFor(spec.abortWhen, series, clock, report, workflowFinished.signal);
    const flow = AbortSignal.any(failing ? [signal, failing] : [signal]);

    const onInjection = async (injection: Injection) => {
      collector.addTarget(injection);
      return workloads.observe(injection, await observeInjection(injection, observer, load));
    };
    const hasInjected = () => observer.injectedMs !== undefined;
    const steps = {
      clock,
      control,
      requests: deps.requests,
      context,
      hasInjected,
      onInjection,
      progress,
      report,
      signal: flow,
      owner,
    };
    const waitForFailover: StepDeps["waitForFailover"] = (role, until) =>
      roleTracker.waitForFailover(role, until);

    const result = await runWorkflow(spec.faults, { ...steps, waitForFailover }).finally(() =>
      workflowFinished.abort(),
    );
    proofs = result.proofs;
    if (result.failure) throw result.failure.error;
    if (failing?.aborted) throw failing.reason;

    const unheld = roleTracker.waitUntilHeld(durationToMs(spec.expect.recovery), signal);
    const wasSustained = proofs.some(({ healMs }) => healMs !== undefined);
    const alerted = Promise.all(alerts.map((alert) => alert.result()));
    const waits = { ...deps, progress, alerted, steadyMs };
    recovery = await awaitRecovery(
      spec.expect.recovery,
      wasSustained,
      probeRunner,
      observer,
      waits,
      runFinished.signal,
    );

    findings.push(...recovery.findings, ...(await alerted).flat());
    for (const problem of await unheld)
      report({ kind: "unavailable", reason: `after the faults, ${problem}` });
    signal.throwIfAborted();
  } catch (error) {
    aborted = signal.aborted ? INTERRUPTED : errorMessage(error);
  }

  const endMs = clock.monotonic();
  await probeRunner.stop();
  runFinished.abort();
  load.stop();

  const observations = {
    ...(await observationsUntil(endMs, steadyMs, probeRunner, observer)),
    faultsEndedMs: recovery?.faultsEndedMs,
  };
  const checked = await workloads.finish(observations, recovery);
  if (checked.isInterrupted) aborted = INTERRUPTED;
  findings.unshift(...checked.findings);

  const histories = await probeRunner.check();
  findings.push(
    ...brokenContinuous(series, observations),
    ...probeRunner.findSkippedRequests(observations.steadyMs),
  );
  const lostWrites = await findLostWrites(probeRunner, report);

  await Promise.all(preparations.map((preparation) => preparation.release()));
  await trackingRoles;

  const roles = roleTracker.histories();
  events.sort((a, b) => a.atMs - b.atMs);
  const measured = measureRun(observations, observer, spec.expect, checked.metrics);
  const evidence = await collector.finish(
    momentsOf(observations.injectedMs, checked.results, events),
  );

  const results = {
    seed,
    ...measured,
    waitedMs: observations.waitedMs,
    proofs,
    lostWrites,
    stuck: recovery?.stuck ?? [],
    histories,
  };
  const redacted = redactResults({ findings, workloads: checked.results, aborted, events }, redact);
  return {
    ...results,
    ...redacted,
    load: load.summary(),
    observations,
    roles,
    faults: workloads.faults,
    evidence,
    redact,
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

/** Collects what was observed. In a run without a fault, the time of the fault is the end. */
async function observationsUntil(
  endMs: number,
  steadyMs: number | undefined,
  probeRunner: ProbeRunner,
  observer: RecoveryObserver,
): Promise<Observations> {
  const injectedMs = observer.injectedMs ?? endMs;
  return {
    steadyMs: steadyMs ?? endMs,
    injectedMs,
    endMs,
    series: probeRunner.series,
    oldestMs: probeRunner.maxStaleness(injectedMs),
    ...(await observer.results()),
  };
}

/**
 * If the written data can't be read back, it is unknown whether a write was lost. That is reported
 * as a finding.
 */
function findLostWrites(
  probeRunner: ProbeRunner,
  report: (finding: Finding) => void,
): Promise<RunResult["lostWrites"]> {
  return probeRunner.lostWrites().catch((error) => {
    report({
      kind: "unavailable",
      reason: `failed to read back the written data: ${errorMessage(error)}`,
    });
    return [];
  });
}

/** The times around which logs are of interest, on the monotonic clock. */
function momentsOf(
  injectedMs: number,
  workloads: readonly WorkloadProgress[],
  events: Run["events"],
): number[] {
  const periods = workloads.flatMap(({ anomalies }) =>
    anomalies.flatMap(({ period }) => (period ? [period.fromMs, period.toMs] : [])),
  );
  const marks = events
    .filter(({ mark, atMs }) => mark && atMs >= injectedMs)
    .map(({ atMs }) => atMs);
  return [injectedMs, ...periods.map((atMs) => injectedMs + atMs), ...marks];
}

interface Recorders {
  events: Run["events"];
  series: readonly Series[];
  observer: RecoveryObserver;
  roleTracker: RoleTracker;
  workloads: Workloads;
}

function progressOf(
  clock: Clock,
  { events, series, observer, roleTracker, workloads }: Recorders,
): () => RunProgress {
  const startMs = clock.monotonic();
  return () => {
    const injectedMs = observer.injectedMs ?? startMs;
    return {
      observations: { injectedMs, endMs: clock.monotonic(), series },
      events: events.toSorted((a, b) => a.atMs - b.atMs),
      roles: roleTracker.histories(),
      faults: workloads.faults,
      workloads: workloads.progress(injectedMs),
    };
  };
}

interface Recovery {
  /** Whether all probes, loads and workloads work again. */
  isSteady: boolean;
  faultsEndedMs: number;
  findings: Finding[];
  stuck: string[];
}

interface RecoveryDeps extends Pick<RunDeps, "clock" | "signal"> {
  progress: (text: string) => void;
  alerted: Promise<unknown>;
  steadyMs: number;
}

/**
 * Waits for the steady state after the last fault.
 * @param wasSustained whether a fault had a duration
 * @throws Error if interrupted
 */
async function awaitRecovery(
  limit: string,
  wasSustained: boolean,
  probeRunner: ProbeRunner,
  observer: RecoveryObserver,
  { clock, signal, progress, alerted, steadyMs }: RecoveryDeps,
  runFinished: AbortSignal,
): Promise<Recovery> {
  const { series } = probeRunner;
  const endedMs = clock.monotonic();
  probeRunner.faultsEnded();
  const limitMs = durationToMs(limit);

  // Recovery and the steady state share one timeout.
  await Promise.race([observer.results(), sleep(clock, limitMs, signal, runFinished)]);
  // The probes keep running until the expected alerts are decided, so the steady state must be
  // proved after that.
  await alerted;

  const judged = () => series.map((each) => omitOrdinaryFailures(each, steadyMs, endedMs));
  const decide = () =>
    afterFaults(
      judged(),
      endedMs,
      endedMs + limitMs,
      clock.monotonic(),
      probeRunner.oldestPendingMs(),
    );
  const unrecovered = await poll(decide, clock, signal);

  const stuck = observer.stuck();
  const problems = unrecovered.map(({ reason }) => reason);
  if (stuck.length > 0) problems.push(`pods without a ready replacement: ${stuck.join(", ")}`);
  if (problems.length > 0) progress(`not recovered after ${limit}: ${problems.join("; ")}`);

  const firstMs = observer.injectedMs ?? endedMs;
  const unobserved = wasSustained ? unobservedDuring(series, firstMs, endedMs) : [];
  return {
    isSteady: unrecovered.length === 0,
    faultsEndedMs: endedMs,
    findings: [...unrecovered, ...recoveredLate(series, firstMs, limitMs), ...unobserved],
    stuck,
  };
}

const trackRoles = (
  roles: readonly Role[],
  view: ClusterView,
  { clock, api, control, privilegedRoles }: RunDeps,
  progress: RunDeps["progress"],
) =>
  new RoleTracker(roles, {
    clock,
    api,
    progress,
    privilegedRoles,
    execInPod: (request) => control.execInPod(request),
    pods: () => view.pods.lister.list(),
    slices: () => view.slices.lister.list(),
  });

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

/** Whether a fault consumes CPU itself, so that its load must not count as a busy host. */
const consumesCpu = (injection: Injection): boolean =>
  injection.kind === "sustained" &&
  injection.fault.kind?.$case === "stress" &&
  injection.fault.kind.value.cpuWorkers > 0;

/**
 * A restore isn't part of the run: neither its timeline nor its measurement of the host's load has
 * it.
 */
async function startFromSnapshot(
  name: string,
  { clock, control, progress, signal }: RunDeps,
  load: HostLoad,
): Promise<void> {
  progress(`restoring snapshot ${name}`, clock.monotonic());
  await control.restoreSnapshot(name, signal).finally(load.suspend());
}

/** Disables the restart backoff of the kubelets on real nodes. */
async function suspendBackOff(
  control: Control,
  clock: Clock,
  owner: string,
): Promise<LeasedFault[]> {
  const { nodes } = await control.status();
  return Promise.all(
    nodes
      .filter(({ runtime }) => runtime !== "hollow")
      .map(({ name }) =>
        LeasedFault.begin(
          control,
          clock,
          { kind: { $case: "restart", value: { node: name } } },
          owner,
        ),
      ),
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
  const endMs = clock.monotonic() + RESTART_TIMEOUT_MS;
  for (let logged = false; !signal.aborted; await sleep(clock, RESTART_POLL_INTERVAL_MS, signal)) {
    const { nodes, components } = await control.status();
    const up = new Set(nodes.filter(({ state }) => state === "running").map(({ name }) => name));
    const missing = components
      .filter(({ node, state }) => up.has(node) && state === "exited")
      .map(({ name }) => name);
    if (missing.length === 0) return;
    if (clock.monotonic() > endMs) throw new Error(`${missing.join(", ")} did not restart`);
    if (!logged) progress(`waiting until ${missing.join(", ")} is running again`);
    logged = true;
  }
}

/**
 * Polls until `decide` returns a result.
 * @throws Error if `signal` aborts before
 */
async function poll<T>(decide: () => T | undefined, clock: Clock, signal: AbortSignal): Promise<T> {
  for (; !signal.aborted; await sleep(clock, POLL_INTERVAL_MS, signal)) {
    const result = decide();
    if (result !== undefined) return result;
  }
  throw new Error(INTERRUPTED);
}

/** Waits for the steady state before the faults. Resolves to the remaining failures on timeout. */
function waitForSteadyState(
  series: readonly Series[],
  clock: Clock,
  signal: AbortSignal,
): Promise<Finding[]> {
  const endMs = clock.monotonic() + STEADY_STATE_TIMEOUT_MS;
  const decide = () => {
    // The first attempt has its own timeout.
    const failing = beforeFaults(series);
    return failing?.length === 0 || clock.monotonic() > endMs ? failing : undefined;
  };
  return poll(decide, clock, signal);
}

/**
 * Returns a signal that aborts with an Error once something has failed for longer than `abortWhen`
 * allows, without a break.
 */
function failingFor(
  { failingFor: limit, probes }: NonNullable<Experiment["spec"]["abortWhen"]>,
  series: readonly Series[],
  clock: Clock,
  report: (finding: Finding) => void,
  stop: AbortSignal,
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
      for (const finding of failing) report(finding);
      return abort.abort(new Error(`abortWhen: a probe or load failed for longer than ${limit}`));
    }
  })();
  return abort.signal;
}
