// Writes a scenario as an ordinary experiment. Pure.
import { matchesLabelSelector, type Probe } from "@flotilla/api";
import { assert, formatDuration } from "@flotilla/base";
import type { PodSelector } from "@flotilla/chaos-experiment";
import {
  buildTemplate,
  durationToMs,
  type FaultTemplate,
  workflow,
  writeExperiment,
} from "@flotilla/chaos-experiment";
import type { CheckConfig } from "../input/config.ts";
import {
  type Behavior,
  findServingContainer,
  isBuiltIn,
  isStandIn,
  listContainers,
  type Placement,
  placeNamespace,
  STAND_IN_LABEL,
  toHttpTarget,
  type Workload,
} from "../model/application.ts";
import { isGraceful, type Scenario } from "../model/scenario.ts";

const MIN_RECOVERY_MS = 30_000;
const DNS_OUTAGE_MS = 8000;
/** Requests that begin this long after a dependency has become slow can still reach their timeout. */
const HANG_WINDOW_MS = 3000;
/** Two faults overlap for this long, so that clients can't reconnect between them. */
const OVERLAP_MS = 1000;
/** A pod that moves to another node is rarely back sooner. Many clients give up after ten retries. */
const MIN_DOWN_MS = 15_000;
/** An outage lasts until liveness probes would react to it, but no longer than this. */
const MAX_OUTAGE_MS = 120_000;
/**
 * How long a node stays off. A node is NotReady at most 55 seconds after its last heartbeat
 * (`--node-monitor-grace-period` and `--node-monitor-period`). The rest shows how the application
 * does without its pods.
 */
export const POWER_FAILURE_MS = 62_000;
/**
 * The extra time that an operation gets for scheduling, and for kubelets and controllers on a busy
 * host.
 */
const OPERATION_MARGIN_MS = 30_000;

export interface ExperimentInput {
  scenario: Scenario;
  workloads: readonly Workload[];
  behavior: Behavior;
  config: CheckConfig;
  placement: Placement;
  /** The node that loses power in the scenario power-failure. */
  lostNode?: string | undefined;
}

const toSeconds = (durationMs: number): string =>
  formatDuration(1000 * Math.ceil(durationMs / 1000));

export const getRecoveryMs = ({ limits }: CheckConfig, { startupMs }: Behavior): number =>
  limits.recovery ? durationToMs(limits.recovery) : Math.max(MIN_RECOVERY_MS, 3 * startupMs);

const getPodLabels = ({ object }: Workload) => object.spec.template.metadata?.labels ?? {};

/**
 * Builds a selector for a workload's pods. The workload's own selector may also match the pods of a
 * canary or a Job.
 */
function select(workload: Workload, { workloads, placement }: ExperimentInput): PodSelector {
  const namespace = placeNamespace(placement, workload.namespace);
  if (workload.kind === "Pod") return { pods: { [namespace]: [workload.name] } };

  const { selector } = workload.object.spec;
  const own = getPodLabels(workload);
  const overlapping = workloads
    .filter((other) => other !== workload && other.namespace === workload.namespace)
    .map(getPodLabels)
    .filter((labels) => matchesLabelSelector(selector, labels));
  const keys = overlapping
    .map((labels) => Object.keys({ ...own, ...labels }).find((key) => own[key] !== labels[key]))
    .filter((key) => key !== undefined);

  const distinctions = [...new Set([...keys, "job-name"])].map((key) => {
    const value = own[key];
    return value === undefined
      ? { key, operator: "DoesNotExist" }
      : { key, operator: "In", values: [value] };
  });
  return {
    namespaces: [namespace],
    labelSelectors: selector.matchLabels,
    expressionSelectors: [...(selector.matchExpressions ?? []), ...distinctions],
  };
}

/** Returns the time until a probe that begins to fail has reached its threshold. */
function getReactionMs(probe: Probe | undefined): number {
  if (!probe || probe.tcpSocket) return 0;
  const { periodSeconds = 10, failureThreshold = 3, timeoutSeconds = 1 } = probe;
  return 1000 * (Math.max(periodSeconds, timeoutSeconds) * failureThreshold + timeoutSeconds + 2);
}

/** Returns how long replacing all pods of these workloads, one after another, may take. */
function getOperationMs(workloads: readonly Workload[], { startupMs }: Behavior): number {
  const times = workloads.map(({ replicas, object: { spec } }) => {
    const graceSeconds = Number(spec.template.spec?.terminationGracePeriodSeconds ?? 0);
    return replicas * (2 * startupMs + 1000 * (graceSeconds + (spec.minReadySeconds ?? 0)));
  });
  return OPERATION_MARGIN_MS + Math.max(0, ...times);
}

interface Step {
  template: FaultTemplate;
  /** How long a fault lasts, or how long an operation may take. */
  durationMs: number;
  hasDeadline: boolean;
  /** An instantaneous fault that follows. */
  next?: FaultTemplate;
  /** A fault that begins while the first one lasts, and ends `extraMs` after it. */
  overlapping?: { template: FaultTemplate; extraMs: number };
}

function buildStep(input: ExperimentInput): Step {
  const { scenario, workloads, behavior, config, placement, lostNode } = input;
  const namespaces = [
    ...new Set(workloads.map((each) => placeNamespace(placement, each.namespace))),
  ];
  const target = workloads.find(({ id }) => id === scenario.target);
  const selector = target
    ? select(target, input)
    : { namespaces, expressionSelectors: [{ key: STAND_IN_LABEL, operator: "DoesNotExist" }] };
  const container = target && findServingContainer(target)?.name;

  const lasting = (template: FaultTemplate, durationMs: number): Step => {
    return { template, durationMs, hasDeadline: true };
  };
  const once = (template: FaultTemplate, durationMs = 0): Step => {
    return { template, durationMs, hasDeadline: false };
  };
  const operationMs = getOperationMs(target ? [target] : workloads, behavior);
  const timeout = toSeconds(operationMs);
  // Without a grace period, a StatefulSet's new pod would run next to the old one.
  const deletePods = buildTemplate("pod-kill", "pods", { mode: "all", selector, gracePeriod: 1 });

  switch (scenario.type) {
    case "upgrade":
    case "rollback": {
      // The check applies the objects itself, so this only names them.
      const manifests = [`the ${scenario.type === "upgrade" ? "new" : "old"} version`];
      return once(buildTemplate("rollout", "pods", { manifests, timeout }), 4 * operationMs);
    }

    case "rollout":
    case "scale-down":
      return once(buildTemplate(scenario.type, "pods", { selector, timeout }), 2 * operationMs);

    case "broken-rollout": {
      const template = buildTemplate(scenario.type, "pods", { selector, container, timeout });
      return once(template, 2 * operationMs);
    }

    case "drain": {
      const template = buildTemplate("maintenance", "nodes", {
        onlyNamespaces: namespaces,
        timeout,
      });
      return once(template, 3 * operationMs);
    }

    case "crash":
      return once(
        buildTemplate("kill", "pods", { mode: "one", selector, containerNames: [container] }),
      );

    case "dependency-down": {
      const reactions = workloads
        .filter(({ id }) => behavior.calls.some(({ from, to }) => from === id && to === target?.id))
        .flatMap(listContainers)
        .map(({ livenessProbe }) => getReactionMs(livenessProbe));
      const durationMs = Math.min(MAX_OUTAGE_MS, Math.max(MIN_DOWN_MS, ...reactions));
      const step = lasting(buildTemplate("down", "pods", { mode: "all", selector }), durationMs);

      // Pods usually come back from an outage with other addresses. That only matters to callers
      // that know them, and it would cost a stand-in its data.
      const isDirect = behavior.calls.some((call) => call.isDirect && call.to === target?.id);
      const isReplaced = isDirect && target && isBuiltIn(target) && !isStandIn(target);
      return isReplaced ? { ...step, next: deletePods } : step;
    }

    case "dependency-slow": {
      // Behind a slow network, connecting hangs. A frozen server accepts connections, so then only a
      // timeout for the response helps. Many clients have only one of these timeouts.
      const timeoutMs = durationToMs(config.limits.timeout);
      const phaseMs = timeoutMs + HANG_WINDOW_MS;
      const delay = buildTemplate("delay", "pods", {
        mode: "all",
        selector,
        target: { mode: "all", selector: { namespaces } },
        delay: { latency: toSeconds(2 * timeoutMs) },
      });
      const freeze = buildTemplate("pause", "pods", { mode: "all", selector });
      return { ...lasting(delay, phaseMs), overlapping: { template: freeze, extraMs: phaseMs } };
    }

    case "dns-outage":
      return lasting(buildTemplate("dns", "pods", { mode: "all", selector }), DNS_OUTAGE_MS);

    case "cold-start":
      return once(deletePods);

    case "power-failure": {
      assert(lostNode, "a node was chosen");
      const fields = { mode: "all", address: [lostNode] };
      return lasting(buildTemplate("power-off", "nodes", fields), POWER_FAILURE_MS);
    }
  }
}

function buildWorkflow({ template, durationMs, hasDeadline, next, overlapping }: Step) {
  const first = workflow(hasDeadline ? toSeconds(durationMs) : "", template, next);
  if (!overlapping) return first;

  const templates = [
    { name: "overlap", templateType: "Parallel", children: [first.entry, "later"] },
    ...first.templates,
    { name: "later", templateType: "Serial", children: ["wait", "second"] },
    { name: "wait", templateType: "Suspend", deadline: toSeconds(durationMs - OVERLAP_MS) },
    {
      name: "second",
      deadline: toSeconds(OVERLAP_MS + overlapping.extraMs),
      ...overlapping.template,
    },
  ];
  return { entry: "overlap", templates };
}

/** Returns the objects whose readiness shows that a workload is healthy. */
function selectReady(workload: Workload) {
  const { kind, name } = workload;
  if (isBuiltIn(workload) || kind === "Pod") return { kind, name };
  const labels = Object.entries(getPodLabels(workload)).map((pair) => pair.join("="));
  return { kind: "Pod", labelSelector: [...labels, "!job-name"].join() };
}

/** Returns the text of the experiment's file. */
export function writeScenario(input: ExperimentInput): string {
  const { scenario, workloads, behavior, config, placement } = input;
  const step = buildStep(input);
  const durationMs = step.durationMs + (step.overlapping?.extraMs ?? 0);
  const { timeout, failedRequests } = config.limits;
  const recoveryMs = getRecoveryMs(config, behavior);

  const steadyState = workloads.map((workload) => ({
    name: workload.id,
    ready: { ...selectReady(workload), namespace: placeNamespace(placement, workload.namespace) },
  }));
  const load = behavior.requests.map((request, i, { length }) => ({
    name: length > 1 ? `${request.backend.name}-${i + 1}` : request.backend.name,
    perSecond: behavior.baseline.perSecond / length,
    timeout,
    http: toHttpTarget(request, placement),
  }));

  return writeExperiment(scenario.name, {
    description: `${scenario.title.replace(/^./, (letter) => letter.toUpperCase())}.`,
    proxyMode: "nftables",
    steadyState,
    load,
    faults: buildWorkflow(step),
    recoveryTimeout: toSeconds(recoveryMs),
    expect: {
      recovery: toSeconds(durationMs + recoveryMs),
      ...(isGraceful(scenario) && { failedRequests }),
      ...(scenario.type === "dependency-slow" && {
        latencyP99: formatDuration(0.95 * durationToMs(timeout)),
      }),
    },
  });
}
