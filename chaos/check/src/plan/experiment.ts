// Writes a scenario as an ordinary experiment.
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
import { WORKLOAD_LABEL } from "@flotilla/chaos-runner";
import { hostCpus } from "@flotilla/process";
import type { CheckConfig, OwnLoad } from "../input/config.ts";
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
import { WRITES } from "../model/data-store.ts";
import { hitsPrimary, isGraceful, type Scenario } from "../model/scenario.ts";
import { buildOwnLoad, CLIENT_NODE } from "./own-load.ts";
import type { Step } from "./step.ts";
import { buildRoles, buildStoreStep, MIN_STORE_RECOVERY_MS } from "./store-faults.ts";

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

const CONTROL_MS = 5000;
const MEMORY_MS = 5000;
const STARVATION_MS = 15_000;
const MAX_STRESSORS = 256;
/** The pod in which the scenario cpu-starvation uses CPU. */
export const NEIGHBOR = { namespace: "kube-system", name: "noisy-neighbor" };
/** Selects the pods that are neither a stand-in nor a client. */
const OWN_PODS = [STAND_IN_LABEL, WORKLOAD_LABEL].map((key) => ({ key, operator: "DoesNotExist" }));

export interface ExperimentInput {
  scenario: Scenario;
  workloads: readonly Workload[];
  behavior: Behavior;
  config: CheckConfig;
  placement: Placement;
  /** The nodes that the scenario hits, if the check has chosen them. */
  nodes?: readonly string[];
  /** The namespaces of what `--with` has installed. */
  supportingNamespaces?: readonly string[];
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

function buildStep(input: ExperimentInput): Step {
  const { scenario, workloads, behavior, config, placement, nodes = [] } = input;
  const namespaces = [
    ...new Set(workloads.map((each) => placeNamespace(placement, each.namespace))),
  ];
  const target = workloads.find(({ id }) => id === scenario.target);
  const selector = target ? select(target, input) : { namespaces, expressionSelectors: OWN_PODS };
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

  const { type } = scenario;
  if (hitsPrimary(type)) {
    const store = findStore(input);
    assert(store, "the scenario hits a data store");
    const place = {
      namespace: placeNamespace(placement, store.namespace),
      namespaces: [...namespaces, ...(input.supportingNamespaces ?? [])],
    };
    const operation = { timeout, durationMs: operationMs };
    return buildStoreStep(type, { ...store, node: nodes[0] }, place, operation);
  }

  switch (type) {
    case "upgrade":
    case "rollback": {
      // The check applies the objects itself, so this only names them.
      const manifests = [`the ${type === "upgrade" ? "new" : "old"} version`];
      return once(buildTemplate("rollout", "pods", { manifests, timeout }), 4 * operationMs);
    }

    case "rollout":
    case "scale-down":
      return once(buildTemplate(type, "pods", { selector, timeout }), 2 * operationMs);

    case "broken-rollout": {
      const template = buildTemplate(type, "pods", { selector, container, timeout });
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

    case "memory-limit": {
      // The application holds some of the limit, so this leaves it less than it needs.
      const stressors = { memory: { workers: 1, size: "100%" } };
      const fields = { mode: "one", selector, containerNames: [container], stressors };
      return lasting({ templateType: "StressChaos", stressChaos: fields }, MEMORY_MS);
    }

    case "cpu-starvation": {
      const stressors = { cpu: { workers: Math.min(MAX_STRESSORS, 2 * hostCpus.cores) } };
      const neighbor = { pods: { [NEIGHBOR.namespace]: [NEIGHBOR.name] } };
      const fields = { mode: "all", selector: neighbor, stressors };
      return lasting({ templateType: "StressChaos", stressChaos: fields }, STARVATION_MS);
    }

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

    case "power-failure":
    case "zone-failure": {
      assert(nodes.length > 0, "nodes were chosen");
      const fields = { mode: "all", address: nodes };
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

/** Returns the data store whose primary a scenario hits. */
export const findStore = ({
  scenario,
  behavior,
}: Pick<ExperimentInput, "scenario" | "behavior">) =>
  hitsPrimary(scenario.type) ? behavior.stores.find(({ id }) => id === scenario.target) : undefined;

const buildSteadyState = ({ workloads, placement }: ControlInput) =>
  workloads.map((workload) => ({
    name: workload.id,
    ready: { ...selectReady(workload), namespace: placeNamespace(placement, workload.namespace) },
  }));

/** Returns the fields of an experiment that send the user's own load. */
function buildUserLoad(load: OwnLoad, { workloads, config, placement }: ControlInput) {
  const { namespace = "" } =
    workloads.find(({ services }) => services.length > 0) ?? workloads[0] ?? {};
  const { perSecond, limits } = config;
  return buildOwnLoad(load, {
    namespace: placeNamespace(placement, namespace),
    perSecond,
    timeout: limits.timeout,
  });
}

/** Returns the fields of an experiment that send requests or writes. */
function buildTraffic(input: ExperimentInput): { load: object[] } {
  const { behavior, config, placement } = input;
  const { timeout } = config.limits;

  const store = findStore(input);
  if (store) {
    const namespace = placeNamespace(placement, store.namespace);
    const writes = { name: WRITES, namespace, nodes: [CLIENT_NODE], timeout, env: store.env };
    const fields = {
      roles: buildRoles(store, namespace),
      workloads: [{ ...writes, ...store.client }],
    };
    return { load: [], ...fields };
  }
  if (config.load) return buildUserLoad(config.load, input);

  const load = behavior.requests.map((request, i, { length }) => ({
    name: length > 1 ? `${request.backend.name}-${i + 1}` : request.backend.name,
    perSecond: behavior.baseline.perSecond / length,
    timeout,
    http: toHttpTarget(request, placement),
  }));
  return { load };
}

/** Returns the text of the experiment's file. */
export function writeScenario(input: ExperimentInput): string {
  const { scenario, behavior, config } = input;
  const step = buildStep(input);
  const durationMs = step.durationMs + (step.overlapping?.extraMs ?? 0);
  const { timeout, failedRequests, recovery } = config.limits;
  const floorMs = hitsPrimary(scenario.type) && !recovery ? MIN_STORE_RECOVERY_MS : 0;
  const recoveryMs = Math.max(floorMs, getRecoveryMs(config, behavior));

  return writeExperiment(scenario.name, {
    description: `${scenario.title.replace(/^./, (letter) => letter.toUpperCase())}.`,
    proxyMode: "nftables",
    steadyState: buildSteadyState(input),
    ...buildTraffic(input),
    faults: buildWorkflow(step),
    recoveryTimeout: toSeconds(recoveryMs),
    expect: {
      recovery: toSeconds(durationMs + recoveryMs),
      ...(isGraceful(scenario) && { failedRequests }),
      ...(scenario.type === "dependency-slow" &&
        !config.load && {
          latencyP99: formatDuration(0.95 * durationToMs(timeout)),
        }),
    },
  });
}

type ControlInput = Pick<ExperimentInput, "workloads" | "config" | "placement">;

/** Returns the text of an experiment that runs the user's own load without a fault. */
export const writeControl = (load: OwnLoad, input: ControlInput): string =>
  writeExperiment("control", {
    proxyMode: "nftables",
    steadyState: buildSteadyState(input),
    ...buildUserLoad(load, input),
    faults: workflow(toSeconds(CONTROL_MS), { templateType: "Suspend" }),
    recoveryTimeout: toSeconds(CONTROL_MS),
  });
