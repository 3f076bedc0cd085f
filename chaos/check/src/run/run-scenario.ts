import type { Experiment } from "@flotilla/chaos-experiment";
import { durationToMs, readExperiment } from "@flotilla/chaos-experiment";
import type {
  ApplyManifests,
  ClientWorkloadResult,
  Outcome,
  RequestDeps,
  Run,
  Sample,
} from "@flotilla/chaos-runner";
import { countedSamples, isFailure, unsyncedWrites } from "@flotilla/chaos-runner";
import { loadText } from "@flotilla/process";
import type { Copy } from "../copies/copies.ts";
import type { Evidence, ObservedRelease } from "../diagnoses/diagnosis.ts";
import { isTimeout } from "../diagnoses/evidence.ts";
import { type Cause, diagnose } from "../diagnoses/index.ts";
import type { CheckConfig } from "../input/config.ts";
import {
  AS_WRITTEN,
  type Behavior,
  isPlacedAs,
  placeNamespace,
  type Workload,
} from "../model/application.ts";
import type { Job } from "../model/records.ts";
import { cutsPower, hitsPrimary, type Scenario } from "../model/scenario.ts";
import { quoteOutputs } from "../observe/exit-logs.ts";
import type { Recorder } from "../observe/recorder.ts";
import { findStore, writeScenario } from "../plan/experiment.ts";
import { redactOwnLoad } from "../plan/own-load.ts";
import { chooseNodes } from "./choose-nodes.ts";
import { listPodRows } from "./pod-rows.ts";
import { isVague, judgeCauses, listFlaws, reportNoRun, type ScenarioResult } from "./result.ts";
import type { WorkTracker } from "./work.ts";

const CREDENTIAL_NAME = /auth|cookie|token|key|secret|password/i;

export interface ScenarioDeps {
  config: CheckConfig;
  behavior: Behavior;
  recorder: Recorder;
  readLog: RequestDeps["readLog"];
  /** Asks about acknowledged jobs, if the check file has `processed`. */
  work: WorkTracker | undefined;
  /** The names of the running workers. */
  workers: readonly string[];
  /** The workers of each zone. */
  zones: readonly (readonly string[])[];
  /** The namespaces of what `--with` has installed. */
  supportingNamespaces: readonly string[];
  /** Writes the cached data of all file systems to their disks. */
  flushDisks: () => Promise<unknown>;
  /** Starts a pod that has requested the rest of a node's CPU, and resolves to what deletes it. */
  startNeighbor: (node: string) => Promise<AsyncDisposable>;
  /** Runs an experiment once. */
  runExperiment: (input: ExperimentRun) => Promise<Outcome>;
}

export interface ExperimentRun {
  experiment: Experiment;
  /** The experiment's file, as its report shows it. */
  text: string;
  applyManifests: ApplyManifests | undefined;
  onAcknowledged: RequestDeps["onAcknowledged"];
}

/** The change of the version that the scenario `upgrade` or `rollback` consists of. */
export interface VersionChange {
  apply: ApplyManifests;
  /** Reads what has happened, and the workloads of both versions. */
  observe: () => Promise<{ release: ObservedRelease; workloads: Workload[] }>;
}

/**
 * Returns the nodes that a scenario hits, or none if it needs no choice of them.
 * @returns undefined if it needs some, but none is suitable
 */
function findNodes(
  scenario: Scenario,
  copy: Copy,
  deps: ScenarioDeps,
): readonly string[] | undefined {
  const { behavior, recorder, workers, zones } = deps;
  const pods = recorder.view.pods.lister.list();
  const singles = workers.map((node) => [node]);
  const store = findStore({ scenario, behavior });

  switch (scenario.type) {
    case "cpu-starvation":
    case "power-failure":
      return chooseNodes(copy, behavior, singles, pods);
    case "zone-failure":
      return chooseNodes(copy, behavior, zones, pods);
    case "primary-power-failure":
      if (!store || store.primary) return [];
      return chooseNodes(copy, { ...behavior, reached: store.workloads }, singles, pods);
    default:
      return [];
  }
}

/** Returns the requests of a run. The operations of a client count too, unless it writes to a data store. */
export const listRequests = ({ observations }: Run, { hasStore = false } = {}): Sample[] =>
  observations.series
    .filter(({ kind }) => kind === "http" || (kind === "workload" && !hasStore))
    .flatMap((series) => countedSamples(series, observations));

function collectEvidence(
  scenario: Scenario,
  { placement, workloads }: Copy,
  run: Run,
  nodes: readonly string[],
  { behavior, config, recorder }: ScenarioDeps,
): Omit<Evidence, "requests" | "failures" | "release" | "work"> {
  const { steadyMs, injectedMs: startMs, endMs, faultsEndedMs = endMs } = run.observations;
  const namespaces = [...placement.namespaces.values()];
  const pods = recorder
    .listPods(namespaces)
    .filter(({ termination }) => !termination || termination.sinceMs >= steadyMs);

  return {
    scenario,
    load: behavior.requests,
    calls: behavior.calls,
    reached: behavior.reached,
    consumers: behavior.consumers,
    baseline: behavior.baseline,
    workloads: workloads.map((workload) => ({
      ...workload,
      pods: pods.filter(({ owner }) => isPlacedAs(workload, placement, owner)),
      creationError: recorder.findCreationError(
        { ...workload, namespace: placeNamespace(placement, workload.namespace) },
        startMs,
      ),
    })),
    addonPods: recorder
      .listPods(["kube-system"])
      .filter(({ owner }) => owner?.name === "coredns" || owner?.name === "ingress"),
    connections: recorder
      .listConnections(steadyMs)
      .filter(({ server }) => namespaces.includes(server.namespace)),
    logs: run.logs.entries.filter(({ kind }) => kind === "log"),
    startMs,
    faultEndMs: faultsEndedMs,
    endMs,
    nodes,
    store: findStore({ scenario, behavior }),
    writes: run.workloads[0],
    blocked: run.problems.filter(({ blocked }) => blocked),
    hasRecovered: run.hasRecovered,
    requestTimeoutMs: durationToMs(config.limits.timeout),
  };
}

function redactHeaders(headers: Record<string, string> = {}): Record<string, string> {
  const entries = Object.entries(headers).map(([name, value]) => [
    name,
    CREDENTIAL_NAME.test(name) ? "REDACTED" : value,
  ]);
  return Object.fromEntries(entries);
}

/**
 * Redacts the parts of requests that may hold credentials, because reports are often published, for
 * example in a pull request.
 */
function redact(behavior: Behavior): Behavior {
  const requests = behavior.requests.map((request) => {
    const { login, websocket, grpc } = request;
    return {
      ...request,
      headers: redactHeaders(request.headers),
      websocket: websocket && { send: websocket.send && "REDACTED" },
      grpc: grpc && { message: grpc.message && "REDACTED" },
      login: login && {
        ...login,
        path: login.path.replace(/\?.*/, "?REDACTED"),
        headers: redactHeaders(login.headers),
        body: login.body && "REDACTED",
      },
    };
  });
  const stores = behavior.stores.map((store) => ({
    ...store,
    env: store.env.map((each) =>
      each.value && CREDENTIAL_NAME.test(each.name) ? { ...each, value: "REDACTED" } : each,
    ),
  }));
  return { ...behavior, requests, stores };
}

function countWrites({ writes, anomalies, downtimeMs, unproven }: ClientWorkloadResult) {
  const loss = anomalies.find(({ kind }) => kind === "lost");
  // Without a final read, a loss would have gone unnoticed.
  const lost = loss?.operations.length ?? (unproven.length > 0 ? undefined : 0);
  return { acknowledged: writes.ok, lost, downtimeMs: Math.round(downtimeMs) };
}

/** Returns whether a lack of CPU looks the same as a cause. A starting pod takes CPU from the others. */
const mayBeStarvation = (cause: Cause): boolean =>
  isVague(cause) || (cause.name === "startup-disrupts-others" && cause.failures.every(isTimeout));

/** Returns why a run without a finding is inconclusive, or undefined if it has passed. */
export function findDoubt(
  { type }: Scenario,
  { problems, impacts, hasRecovered }: Pick<Run, "problems" | "impacts" | "hasRecovered">,
  causes: ScenarioResult["causes"],
): string | undefined {
  // For example, a pod that no request reaches was never replaced.
  if (!hasRecovered && listFlaws({ causes }).length === 0) {
    return "the application didn't recover, and nothing explains why";
  }

  const unproven = problems.find(({ kind }) => kind === "unproven");
  if (unproven) return unproven.reason;
  if (impacts.some(({ tookEffect }) => tookEffect) || type === "dns-outage") return undefined;
  return `the fault had no effect: ${impacts[0]?.effect ?? "it found no target"}`;
}

/** Runs a scenario on a copy that is ready, and explains what has failed. */
export async function runScenario(
  scenario: Scenario,
  copy: Copy,
  deps: ScenarioDeps,
  change?: VersionChange,
): Promise<Omit<ScenarioResult, "wasAlone" | "durationMs">> {
  const { behavior, config, recorder, supportingNamespaces } = deps;

  const nodes = findNodes(scenario, copy, deps);
  if (!nodes) {
    const remark =
      "its pods only run on control plane nodes, or next to the cluster's DNS or Ingress proxy";
    return reportNoRun(scenario, remark);
  }
  // In production, the files of the installation reached the disk long ago.
  if (cutsPower(scenario)) await deps.flushDisks();
  const [starved] = scenario.type === "cpu-starvation" ? nodes : [];
  await using neighbor = starved ? await deps.startNeighbor(starved) : undefined;

  const input = {
    scenario,
    workloads: copy.workloads,
    behavior,
    config,
    nodes,
    supportingNamespaces,
  };
  // The report shows a second version of the experiment, with the original namespaces and without
  // credentials.
  const text = writeScenario({ ...input, placement: copy.placement });
  const reportedText = writeScenario({
    ...input,
    behavior: redact(behavior),
    config: { ...config, load: config.load && redactOwnLoad(config.load) },
    placement: AS_WRITTEN,
  });
  const jobs: Job[] = [];
  const outcome = await deps.runExperiment({
    experiment: readExperiment(text, scenario.name),
    text: reportedText,
    applyManifests: change?.apply,
    onAcknowledged: (id) => jobs.push(id),
  });
  // A change of the version can't be repeated without the manifests, which may have Secrets, nor a
  // lack of CPU without the neighbor.
  const runFields = { outcome, ...(!change && !neighbor && { experiment: reportedText }) };
  const [run] = outcome.runs;
  if (!run || run.aborted) {
    return { ...reportNoRun(scenario, outcome.reasons.join("; ")), ...runFields };
  }

  const hasStore = hitsPrimary(scenario.type);
  const samples = listRequests(run, { hasStore });
  const failures = samples.filter(isFailure);
  const { release, workloads = copy.workloads } = (await change?.observe()) ?? {};
  // An application that stays down has a finding anyway, and can't be asked.
  const work =
    run.hasRecovered && !hasStore
      ? await deps.work?.follow(jobs, { ...copy, workloads })
      : undefined;
  const evidence = {
    work,
    ...collectEvidence(scenario, { ...copy, workloads }, run, nodes, deps),
    release: release && {
      ...release,
      rejections: release.rejections.map((each) => ({
        ...each,
        message: run.redact(each.message),
      })),
    },
    requests: samples.length,
    failures,
  };
  const observedPods = evidence.workloads.flatMap((workload) => workload.pods);
  await quoteOutputs(observedPods, evidence.startMs, { ...deps, redact: run.redact });
  const causes = judgeCauses(diagnose(evidence), config);
  const result = {
    scenario,
    ...runFields,
    requests: samples.length,
    failedRequests: failures.length,
    causes,
    ...(work && {
      jobs: {
        acknowledged: work.acknowledged,
        lost: work.lost.length,
        duplicated: work.duplicated.length,
      },
    }),
    writes: evidence.writes && countWrites(evidence.writes),
    hasKeptUnsyncedWrites: hasStore && unsyncedWrites(run.impacts)?.wereLost === "none",
    isDown: !run.hasRecovered && evidence.blocked.length === 0,
    pods: listPodRows(evidence),
  };

  // CPU starvation can cause timeouts and lost events, so a vague cause then leaves the scenario
  // without a verdict. It doesn't explain an application that stays down.
  let disturbance: string | undefined;
  if (run.load.isBusy) {
    disturbance = `the host was busy: ${loadText(run.load)}`;
  } else if (recorder.hasOverflowed(evidence.startMs)) {
    disturbance = "a node has lost events of connections";
  }
  const flaws = listFlaws(result).filter(({ accepted }) => !accepted);
  if (flaws.length > 0) {
    const isExcused = disturbance && flaws.every(mayBeStarvation) && !result.isDown;
    return isExcused
      ? { ...result, verdict: "inconclusive", remark: disturbance }
      : { ...result, verdict: "failed" };
  }

  const doubt = work?.problem ?? findDoubt(scenario, run, causes);
  if (doubt) return { ...result, verdict: "inconclusive", remark: doubt };

  // Only a DNS outage gets here without an effect. `findDoubt` reports all other such faults.
  const hadNoEffect = !run.impacts.some(({ tookEffect }) => tookEffect);
  const remark = hadNoEffect ? "no pod looked up a name meanwhile" : undefined;
  return { ...result, verdict: "passed", remark };
}
