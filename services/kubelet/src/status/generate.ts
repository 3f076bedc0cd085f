import {
  featuresToRun,
  type Int64,
  isConditionTrue,
  type PodStatus,
  podLimits,
  podQosClass,
  podRequests,
  RESTART_ALL_CONTAINERS,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { ObservedPod } from "../cri/observed.ts";
import {
  ephemeralContainers,
  initContainers,
  isTerminalPhase,
  type Pod,
  usesHostNetwork,
} from "../pods/pod.ts";
import { restartSources } from "../pods/restart.ts";
import { type ConditionResult, DISRUPTION_TARGET, podConditions } from "./conditions.ts";
import { type ContainerStatusInput, containerStatuses } from "./containers.ts";
import { type PodPhase, podPhase } from "./phase.ts";
import { terminalStatus } from "./terminal.ts";

/** Why the kubelet failed a pod, such as Evicted, DeadlineExceeded or OutOfcpu. */
export interface PodFailure {
  reason: string;
  message: string;
  /** Whether the pod failed admission. Its resources are free even before it has stopped. */
  isRejection?: boolean;
  /**
   * Whether the pod is Succeeded, without this reason, if all its containers exit with 0 when they
   * are stopped. Upstream computes the phase of evicted and preempted pods again at that point
   * (SyncTerminatingPod).
   */
  maySucceed?: boolean;
  /**
   * The message of the DisruptionTarget condition. Set if the pod was terminated to protect the
   * node or other pods.
   */
  disruption?: string | undefined;
}

/** The progress of an in-place resize. Empty if there is none. */
export interface ResizeStatus {
  /** Returns a container's actual resources, or without an ID the pod-level ones. */
  appliedTo?(id?: string): PodStatus["resources"];
  pending?: { reason: string; message: string };
  /**
   * The resize in progress. `generation` is the pod's generation that has requested the change. The
   * pod may have a newer one by now.
   */
  progress?: { error?: string; generation: Int64 | undefined };
}

export interface StatusInput extends ContainerStatusInput {
  previous: PodStatus;
  /** The last status from before the kubelet began to stop the pod. */
  beforeTermination?: PodStatus | undefined;
  hostIPs: readonly string[];
  nowMs: number;
  failure?: PodFailure;
  resize?: ResizeStatus;
}

const RESTARTING = "AllContainersRestarting";

/**
 * Sorts container statuses by name, because scripts that read them by position expect upstream's
 * order. Only the statuses of init containers are in the order of the spec.
 */
const byName = <T extends { name: string }>(statuses: T[]): T[] =>
  statuses.toSorted((a, b) => (a.name < b.name ? -1 : 1));

/** Returns the complete status of a pod, based on the state of the runtime. */
export function generatePodStatus(pod: Pod, observed: ObservedPod, input: StatusInput): PodStatus {
  const restarting = restartSources(pod, observed).length > 0;
  const containerInput = {
    ...input,
    restartingAll: restarting || isConditionTrue(input.previous.conditions, RESTARTING),
  };
  const init = containerStatuses(
    pod,
    observed,
    containerInput,
    input.previous.initContainerStatuses ?? [],
    "init",
  );
  const main = containerStatuses(
    pod,
    observed,
    containerInput,
    input.previous.containerStatuses ?? [],
    "main",
  );

  // A pod reaches a terminal phase only after all its containers have exited, including sidecars.
  // Otherwise its replacement would start too early, and the scheduler would reassign resources
  // that are still in use.
  const running = observed.containers.some((c) => c.state === "running");
  const hasSucceeded =
    input.failure?.maySucceed && podPhase(pod, init, main, { terminal: true }) === "Succeeded";
  const failure = running || hasSucceeded ? undefined : input.failure;
  const before = input.previous.phase as PodPhase | undefined;
  const outcome = isTerminalPhase(before)
    ? before!
    : failure
      ? "Failed"
      : podPhase(pod, init, main, { terminal: input.terminal ?? false });
  const phase = running && isTerminalPhase(outcome) ? (before ?? "Pending") : outcome;

  // The pod was rejected before it started, so there are no container statuses.
  if (
    phase === "Failed" &&
    observed.sandboxes.length === 0 &&
    !input.previous.containerStatuses?.length
  ) {
    return rejectedStatus(pod, input);
  }

  const sandbox = observed.sandboxes.find((s) => s.ready);
  const ips = podIPs(pod, observed, input);
  const why =
    failure ??
    (input.previous.reason
      ? { reason: input.previous.reason, message: input.previous.message ?? "" }
      : undefined);

  const status: PodStatus = {
    ...observedGeneration(pod),
    phase,
    ...(why ? { reason: why.reason, message: why.message } : {}),
    conditions: podConditions(
      pod,
      outcome,
      init,
      main,
      sandbox !== undefined,
      input.previous.conditions ?? [],
      input.nowMs,
      [...restartCondition(pod, phase, restarting), ...extraConditions(input)],
    ),
    ...(input.hostIPs.length
      ? { hostIP: input.hostIPs[0], hostIPs: input.hostIPs.map((ip) => ({ ip })) }
      : {}),
    ...(ips.length ? { podIP: ips[0], podIPs: ips.map((ip) => ({ ip })) } : {}),
    startTime: input.previous.startTime ?? rfc3339(input.nowMs),
    ...(initContainers(pod).length ? { initContainerStatuses: init } : {}),
    containerStatuses: byName(main),
    ...podLevelResources(pod, input),
    ...(ephemeralContainers(pod).length
      ? {
          ephemeralContainerStatuses: byName(
            containerStatuses(
              pod,
              observed,
              input,
              input.previous.ephemeralContainerStatuses ?? [],
              "ephemeral",
            ),
          ),
        }
      : {}),
    qosClass: podQosClass(pod.spec),
  };

  return input.terminal && !running
    ? terminalStatus(pod, status, input.beforeTermination ?? input.previous)
    : status;
}

/**
 * Returns the pod's allocated and actual resources (KEP-5419). Without pod-level resources, these
 * are the sums over its containers.
 */
function podLevelResources(
  { spec }: Pod,
  { resize, previous }: StatusInput,
): Pick<PodStatus, "allocatedResources" | "resources"> {
  if (spec.resources) {
    return {
      allocatedResources: spec.resources.requests,
      resources: resize?.appliedTo?.() ?? spec.resources,
    };
  }

  const requests = podRequests(spec);
  // If one container has no limit, the pod's cgroup has none. Upstream then keeps reporting the sum
  // from the pod's start, even after a resize.
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  const isUnenforced = (name: string) =>
    containers.some(({ resources }) => resources?.limits?.[name] === undefined);
  const before =
    previous.phase === "Running" ? Object.entries(previous.resources?.limits ?? {}) : [];
  const limits = {
    ...podLimits(spec),
    ...Object.fromEntries(before.filter(([name]) => isUnenforced(name))),
  };

  const effective = Object.keys(requests).length > 0 ? requests : undefined;
  return {
    ...(effective ? { allocatedResources: effective } : {}),
    resources: {
      ...(Object.keys(limits).length > 0 ? { limits } : {}),
      ...(effective ? { requests: effective } : {}),
    },
  };
}

/** Returns the condition AllContainersRestarting. Only pods with a rule for this have it. */
function restartCondition({ spec }: Pod, phase: PodPhase, restarting: boolean): ConditionResult[] {
  if (!spec || !featuresToRun(spec).includes(RESTART_ALL_CONTAINERS)) return [];
  const about = { type: RESTARTING, generation: undefined };
  if (isTerminalPhase(phase)) {
    return [
      { ...about, status: false, reason: `Pod${phase === "Failed" ? "Failed" : "Completed"}` },
    ];
  }
  if (!restarting) return [{ ...about, status: false }];
  return [
    {
      ...about,
      status: true,
      reason: "RestartAllContainersStarted",
      message: "container exited with restart policy rule",
    },
  ];
}

function extraConditions({ resize = {}, failure }: StatusInput): ConditionResult[] {
  const { pending, progress } = resize;
  const error = progress?.error ? { reason: "Error", message: progress.error } : {};
  return [
    ...(pending ? [{ type: "PodResizePending", status: true, ...pending }] : []),
    ...(progress
      ? [{ type: "PodResizeInProgress", status: true, generation: progress.generation, ...error }]
      : []),
    ...(failure?.disruption
      ? [
          {
            type: DISRUPTION_TARGET,
            status: true,
            reason: "TerminationByKubelet",
            message: failure.disruption,
          },
        ]
      : []),
  ];
}

function rejectedStatus(pod: Pod, { previous, failure, nowMs }: StatusInput): PodStatus {
  return {
    ...observedGeneration(pod),
    phase: "Failed",
    reason: failure?.reason ?? previous.reason,
    message: failure?.message ?? previous.message,
    conditions: previous.conditions ?? [],
    startTime: previous.startTime ?? rfc3339(nowMs),
    qosClass: podQosClass(pod.spec),
  };
}

/**
 * Returns the observedGeneration field for a pod's status. Pods from older API servers have no
 * generation.
 */
const observedGeneration = ({ metadata: { generation } }: Pod) =>
  generation ? { observedGeneration: generation } : {};

function podIPs(pod: Pod, observed: ObservedPod, input: StatusInput): readonly string[] {
  if (usesHostNetwork(pod)) return input.hostIPs;
  const sandbox = observed.sandboxes.find((s) => s.ready && s.ips.length > 0);
  return (
    sandbox?.ips ?? (input.previous.podIPs ?? []).map((p) => p.ip).filter((ip) => ip !== undefined)
  );
}
