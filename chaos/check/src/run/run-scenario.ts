import type { Pod } from "@flotilla/api";
import type { Experiment } from "@flotilla/chaos-experiment";
import { durationToMs, readExperiment } from "@flotilla/chaos-experiment";
import type { Outcome, RequestDeps, Run } from "@flotilla/chaos-runner";
import { countedSamples, isFailure } from "@flotilla/chaos-runner";
import { loadText } from "@flotilla/process";
import type { Copy } from "../copies/copies.ts";
import type { Evidence } from "../diagnoses/diagnosis.ts";
import { isTimeout } from "../diagnoses/evidence.ts";
import { type Cause, diagnose } from "../diagnoses/index.ts";
import type { CheckConfig } from "../input/config.ts";
import {
  AS_WRITTEN,
  type Behavior,
  findOwner,
  isPlacedAs,
  placeNamespace,
} from "../model/application.ts";
import type { Scenario } from "../model/scenario.ts";
import { quoteOutputs } from "../observe/exit-logs.ts";
import type { Recorder } from "../observe/recorder.ts";
import { writeScenario } from "../plan/experiment.ts";
import { listPodRows } from "./pod-rows.ts";
import { isVague, judgeCauses, listFlaws, type ScenarioResult } from "./result.ts";

const CREDENTIAL_HEADER = /auth|cookie|token|key|secret|password/i;

export interface ScenarioDeps {
  config: CheckConfig;
  behavior: Behavior;
  recorder: Recorder;
  readLog: RequestDeps["readLog"];
  /** The names of the running workers. */
  workers: readonly string[];
  /** Runs the experiment once. `text` is the experiment's file, as its report shows it. */
  runExperiment: (experiment: Experiment, text: string) => Promise<Outcome>;
}

/**
 * Chooses the worker whose failure is most likely to show a flaw: one with all replicas of a
 * workload, or else the one with the most pods that requests depend on.
 */
function chooseLostNode(
  { placement, workloads }: Copy,
  { reached, requests }: Pick<Behavior, "reached" | "requests">,
  workers: readonly string[],
  pods: readonly Pod[],
): string | undefined {
  const listOn = (node: string) =>
    pods.filter(({ spec, metadata }) => spec?.nodeName === node && !metadata.deletionTimestamp);

  const score = (node: string) =>
    workloads.reduce((sum, workload) => {
      if (!reached.includes(workload.id)) return sum;
      const { length } = listOn(node).filter((pod) =>
        isPlacedAs(workload, placement, findOwner(pod)),
      );
      return sum + (length >= workload.replicas ? 100 * length : length);
    }, 0);

  // Avoid the node of the cluster's Ingress proxy. The proxy has one replica, so losing it would
  // fail requests whatever the application does.
  const isProxied = requests.some(({ route }) => route.kind !== "Service");
  const hasProxy = (node: string) =>
    listOn(node).some(
      ({ metadata }) =>
        metadata.namespace === "kube-system" && metadata.labels?.["k8s-app"] === "ingress",
    );
  const [node] = workers
    .filter((each) => score(each) > 0 && !(isProxied && hasProxy(each)))
    .sort((a, b) => score(b) - score(a));
  return node;
}

function collectEvidence(
  scenario: Scenario,
  { placement, workloads }: Copy,
  run: Run,
  lostNode: string | undefined,
  { behavior, config, recorder }: ScenarioDeps,
): Omit<Evidence, "requests" | "failures"> {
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
    baseline: behavior.baseline,
    workloads: workloads.map((workload) => ({
      ...workload,
      pods: pods.filter(({ owner }) => isPlacedAs(workload, placement, owner)),
      creationError: recorder.findCreationError(
        { ...workload, namespace: placeNamespace(placement, workload.namespace) },
        startMs,
      ),
    })),
    connections: recorder
      .listConnections(steadyMs)
      .filter(({ server }) => namespaces.includes(server.namespace)),
    logs: run.logs.entries.filter(({ kind }) => kind === "log"),
    startMs,
    faultEndMs: faultsEndedMs,
    endMs,
    lostNode,
    blocked: run.problems.filter(({ blocked }) => blocked),
    hasRecovered: run.hasRecovered,
    requestTimeoutMs: durationToMs(config.limits.timeout),
  };
}

/**
 * Redacts the request headers that may hold credentials, because reports are often published, for
 * example in a pull request.
 */
function redact(behavior: Behavior): Behavior {
  const requests = behavior.requests.map((request) => {
    const headers = Object.entries(request.headers ?? {}).map(([name, value]) => [
      name,
      CREDENTIAL_HEADER.test(name) ? "REDACTED" : value,
    ]);
    return { ...request, headers: Object.fromEntries(headers) };
  });
  return { ...behavior, requests };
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
): Promise<Omit<ScenarioResult, "wasAlone" | "durationMs">> {
  const { behavior, config, recorder, workers } = deps;
  const emptyResult = { scenario, requests: 0, failedRequests: 0, causes: [] };

  const isPowerFailure = scenario.type === "power-failure";
  const pods = recorder.view.pods.lister.list();
  const lostNode = isPowerFailure ? chooseLostNode(copy, behavior, workers, pods) : undefined;
  if (isPowerFailure && !lostNode) {
    const remark = "its pods only run on control plane nodes, or next to the Ingress proxy";
    return { ...emptyResult, verdict: "inconclusive", remark };
  }

  const input = { scenario, workloads: copy.workloads, behavior, config, lostNode };
  // The report shows a second version of the experiment, with the original namespaces and without
  // credentials.
  const text = writeScenario({ ...input, placement: copy.placement });
  const reportedText = writeScenario({
    ...input,
    behavior: redact(behavior),
    placement: AS_WRITTEN,
  });
  const outcome = await deps.runExperiment(readExperiment(text, scenario.name), reportedText);
  const runFields = { experiment: reportedText, outcome };
  const [run] = outcome.runs;
  if (!run || run.aborted) {
    return {
      ...emptyResult,
      ...runFields,
      verdict: "inconclusive",
      remark: outcome.reasons.join("; "),
    };
  }

  const samples = run.observations.series
    .filter(({ kind }) => kind === "http")
    .flatMap((series) => countedSamples(series, run.observations));
  const failures = samples.filter(isFailure);
  const evidence = {
    ...collectEvidence(scenario, copy, run, lostNode, deps),
    requests: samples.length,
    failures,
  };
  const observedPods = evidence.workloads.flatMap((workload) => workload.pods);
  await quoteOutputs(observedPods, evidence.startMs, { ...deps, redact: run.redact });
  const causes = judgeCauses(diagnose(evidence), config);
  const result = {
    ...emptyResult,
    ...runFields,
    requests: samples.length,
    failedRequests: failures.length,
    causes,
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

  const doubt = findDoubt(scenario, run, causes);
  if (doubt) return { ...result, verdict: "inconclusive", remark: doubt };

  // Only a DNS outage gets here without an effect. `findDoubt` reports all other such faults.
  const hadNoEffect = !run.impacts.some(({ tookEffect }) => tookEffect);
  const remark = hadNoEffect ? "no pod looked up a name meanwhile" : undefined;
  return { ...result, verdict: "passed", remark };
}
