import {
  findCondition,
  isConditionTrue,
  jsonEqual,
  type KubeObject,
  podRequests,
  type Stored,
  transitionTime,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { Cluster, PropagationPolicy, ResourceBinding } from "@flotilla/federation-api";
import { rulesFor } from "../interpreter/index.ts";
import {
  APPLIED_PLACEMENT,
  bindingName,
  CLUSTER_POLICY_NAME,
  POLICY_NAME,
  POLICY_NAMESPACE,
} from "../names.ts";
import { withEvictions, withoutDoneTasks } from "./evict.ts";
import { type Decision, isDivided, schedule, targetsAreFeasible } from "./schedule.ts";
import type { PolicyRef } from "./select.ts";

type Spec = ResourceBinding["spec"];
type Status = NonNullable<ResourceBinding["status"]>;

/** Returns the policy recorded in a binding's annotations. */
export function getPolicy(binding: ResourceBinding | undefined): PolicyRef | undefined {
  const bindingAnnotations = binding?.metadata.annotations ?? {};
  if (bindingAnnotations[POLICY_NAME]) {
    return {
      name: bindingAnnotations[POLICY_NAME],
      namespace: bindingAnnotations[POLICY_NAMESPACE],
    };
  }
  return bindingAnnotations[CLUSTER_POLICY_NAME]
    ? { name: bindingAnnotations[CLUSTER_POLICY_NAME] }
    : undefined;
}

const policyAnnotations = ({ metadata }: Stored<PropagationPolicy>): Record<string, string> =>
  metadata.namespace
    ? { [POLICY_NAME]: metadata.name, [POLICY_NAMESPACE]: metadata.namespace }
    : { [CLUSTER_POLICY_NAME]: metadata.name };

/**
 * Builds the binding spec from the object and its policy. Without a policy, the previous policy's
 * settings are kept.
 */
function desiredSpec(
  object: KubeObject,
  policy: PropagationPolicy | undefined,
  before: Spec | undefined,
): Spec {
  const { apiVersion = "", kind = "", metadata } = object;
  const { name = "", namespace, uid } = metadata;

  const rules = rulesFor(object);
  const replicas = rules.replicas?.(object);
  const pod = rules.podSpec?.(object);
  const request = pod ? podRequests(pod) : {};
  const { placement, conflictResolution, failover } = policy?.spec ?? before ?? {};
  const { clusters, gracefulEvictionTasks, rescheduleTriggeredAt } = before ?? {};

  return {
    resource: {
      apiVersion,
      kind,
      name,
      ...(namespace ? { namespace } : {}),
      ...(uid ? { uid } : {}),
    },
    ...(replicas === undefined ? {} : { replicas }),
    ...(Object.keys(request).length > 0
      ? { replicaRequirements: { resourceRequest: request } }
      : {}),
    ...(placement ? { placement } : {}),
    ...(conflictResolution ? { conflictResolution } : {}),
    ...(failover ? { failover } : {}),
    ...(clusters ? { clusters } : {}),
    ...(gracefulEvictionTasks ? { gracefulEvictionTasks } : {}),
    ...(rescheduleTriggeredAt ? { rescheduleTriggeredAt } : {}),
  };
}

export interface BindingPlan {
  binding: ResourceBinding;
  /**
   * The status that the binding should have once this spec is stored, except for
   * `schedulerObservedGeneration`.
   */
  status: Status;
  /** When to requeue even if nothing changes, as a Unix time in ms. */
  nextMs: number;
}

export interface BindingInput {
  object: KubeObject;
  /**
   * The policy that selects the object. If there is none any more, the object keeps its placement.
   */
  policy: Stored<PropagationPolicy> | undefined;
  binding: ResourceBinding | undefined;
  clusters: readonly Stored<Cluster>[];
  nowMs: number;
}

/** Schedules an object to clusters. Pure. */
export function planBinding({
  object,
  policy,
  binding,
  clusters,
  nowMs,
}: BindingInput): BindingPlan {
  const desired = desiredSpec(object, policy, binding?.spec);

  const active = new Set(
    clusters
      .filter(({ metadata }) => !metadata.deletionTimestamp)
      .map(({ metadata }) => metadata.name),
  );
  const known = (desired.clusters ?? []).filter(({ name }) => active.has(name));
  const evicted = withEvictions(
    { ...desired, ...(desired.clusters ? { clusters: known } : {}) },
    clusters,
    nowMs,
  );

  const isCurrent = binding?.status?.schedulerObservedGeneration === binding?.metadata.generation;
  const pruned = withoutDoneTasks(
    evicted.spec,
    binding?.status?.aggregatedStatus ?? [],
    isCurrent,
    nowMs,
  );
  const { spec } = pruned;

  const placement = JSON.stringify(spec.placement ?? {});
  const isTriggered =
    (spec.rescheduleTriggeredAt ?? "") > (binding?.status?.lastScheduledTime ?? "");
  const isDue =
    isTriggered ||
    binding?.metadata.annotations?.[APPLIED_PLACEMENT] !== placement ||
    mustSchedule(spec, binding, clusters);
  const decision: Decision = isDue
    ? schedule(spec, clusters, isTriggered)
    : { kind: "scheduled", clusters: spec.clusters ?? [] };
  const targets =
    decision.kind === "scheduled"
      ? decision.clusters
      : decision.kind === "no-fit"
        ? []
        : (spec.clusters ?? []);

  const annotations = {
    ...binding?.metadata.annotations,
    ...(policy ? policyAnnotations(policy) : {}),
    [APPLIED_PLACEMENT]: placement,
  };
  const { namespace } = object.metadata;
  return {
    binding: {
      ...binding,
      metadata: {
        ...binding?.metadata,
        name: bindingName(desired.resource),
        ...(namespace ? { namespace } : {}),
        annotations,
      },
      spec: { ...spec, clusters: targets },
    },
    status: computeStatus(
      binding?.status,
      decision,
      isTriggered || !jsonEqual(targets, binding?.spec.clusters),
      nowMs,
    ),
    nextMs: Math.min(evicted.nextMs, pruned.nextMs),
  };
}

/** Returns whether the binding must be rescheduled. Divided replicas only move if necessary. */
function mustSchedule(
  spec: Spec,
  binding: ResourceBinding | undefined,
  clusters: readonly Stored<Cluster>[],
): boolean {
  if (!isDivided(spec) || !isConditionTrue(binding?.status?.conditions, "Scheduled")) return true;
  const placed = (spec.clusters ?? []).reduce((sum, { replicas = 0 }) => sum + replicas, 0);
  return placed !== spec.replicas || !targetsAreFeasible(spec, clusters);
}

function computeStatus(
  before: Status = {},
  decision: Decision,
  hasChanged: boolean,
  nowMs: number,
): Status {
  const [status, reason, message] =
    decision.kind === "scheduled"
      ? ["True", "Success", "Binding has been scheduled successfully."]
      : ["False", decision.kind === "no-fit" ? "NoClusterFit" : "Unschedulable", decision.message];
  const old = findCondition(before.conditions, "Scheduled");
  const condition = {
    type: "Scheduled",
    status,
    reason,
    message,
    lastTransitionTime: transitionTime(old, status, nowMs),
  };
  const isNew = decision.kind === "scheduled" && (hasChanged || !before.lastScheduledTime);
  return {
    ...before,
    conditions: [
      ...(before.conditions ?? []).filter(({ type }) => type !== "Scheduled"),
      condition,
    ],
    ...(isNew ? { lastScheduledTime: rfc3339(nowMs) } : {}),
  };
}
