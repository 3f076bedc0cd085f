import { type Deployment, findCondition, type ReplicaSet } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import {
  omitEmpty,
  type StatusCondition,
  withCondition,
  withoutCondition,
} from "@flotilla/controller";
import { getAvailableReplicas, getReplicas, type Rollout, sum } from "./rollout.ts";

export type DeploymentStatus = NonNullable<Deployment["status"]>;
type Conditions = StatusCondition[];

export const NEW_SET_AVAILABLE = "NewReplicaSetAvailable";
export const TIMED_OUT = "ProgressDeadlineExceeded";
/** The value of progressDeadlineSeconds (math.MaxInt32) that means that there is no deadline. */
const NO_DEADLINE = 2_147_483_647;

/**
 * Builds the status from the ReplicaSets, with the Available condition. `syncRolloutStatus` adds
 * the Progressing condition.
 */
export function calculateStatus(rollout: Rollout, conditions: Conditions): DeploymentStatus {
  const { deployment, nowMs, allSets } = rollout;
  const available = sum(allSets, getAvailableReplicas);
  const enough = available >= rollout.desired - rollout.maxUnavailable;
  const availability = enough
    ? {
        status: "True",
        reason: "MinimumReplicasAvailable",
        message: "Deployment has minimum availability.",
      }
    : {
        status: "False",
        reason: "MinimumReplicasUnavailable",
        message: "Deployment does not have minimum availability.",
      };

  const next = withCondition(
    conditions,
    { type: "Available", lastUpdateTime: rfc3339(nowMs), ...availability },
    nowMs,
  );

  const counts = omitEmpty({
    observedGeneration: deployment.metadata.generation,
    replicas: sum(allSets, (s) => s.status?.replicas ?? 0),
    updatedReplicas: rollout.newSet?.status?.replicas ?? 0,
    readyReplicas: sum(allSets, (s) => s.status?.readyReplicas ?? 0),
    availableReplicas: available,
    unavailableReplicas: Math.max(0, sum(allSets, getReplicas) - available),
    collisionCount: deployment.status?.collisionCount,
    conditions: next,
  });
  return {
    ...counts,
    terminatingReplicas: sum(allSets, (s) => s.status?.terminatingReplicas ?? 0),
  } as DeploymentStatus;
}

/** Returns whether all pods have the current template and are available. */
export function isComplete(
  rollout: Rollout,
  status: DeploymentStatus | undefined = rollout.deployment.status,
): boolean {
  const { desired, deployment } = rollout;
  return (
    (status?.updatedReplicas ?? 0) === desired &&
    (status?.replicas ?? 0) === desired &&
    (status?.availableReplicas ?? 0) === desired &&
    (status?.observedGeneration ?? 0) >= (deployment.metadata.generation ?? 0)
  );
}

/**
 * Sets the condition Progressing: the rollout is complete, progresses, or has exceeded its
 * deadline.
 */
export function syncRolloutStatus(rollout: Rollout, status: DeploymentStatus): DeploymentStatus {
  const { deployment, nowMs } = rollout;
  const before = deployment.status;
  let conditions = (status.conditions ?? []) as Conditions;
  const current = findCondition(conditions, "Progressing");
  const wasComplete =
    (status.replicas ?? 0) === (status.updatedReplicas ?? 0) &&
    current?.reason === NEW_SET_AVAILABLE;

  const subject = rollout.newSet
    ? `ReplicaSet "${rollout.newSet.metadata.name}"`
    : `Deployment "${deployment.metadata.name}"`;

  const set = (value: "True" | "False", reason: string, what: string) => {
    const time = rfc3339(nowMs);
    const condition = {
      type: "Progressing",
      status: value,
      reason,
      message: `${subject} ${what}.`,
      lastUpdateTime: time,
    };
    conditions = withCondition(conditions, condition, nowMs);
  };

  if (!hasDeadline(deployment)) {
    conditions = withoutCondition(conditions, "Progressing");
  } else if (!wasComplete) {
    if (isComplete(rollout, status)) {
      set("True", NEW_SET_AVAILABLE, "has successfully progressed");
    } else if (isProgressing(before, status)) {
      // The old condition is removed first, so that lastUpdateTime changes even if the reason stays
      // the same.
      const transition = current?.status === "True" ? current.lastTransitionTime : undefined;
      conditions = withoutCondition(conditions, "Progressing");
      set("True", "ReplicaSetUpdated", "is progressing");
      if (transition) {
        conditions = conditions.map((c) =>
          c.type === "Progressing" ? { ...c, lastTransitionTime: transition } : c,
        );
      }
    } else if (isTimedOut(rollout, status)) {
      set("False", TIMED_OUT, "has timed out progressing");
    }
  }

  return {
    ...status,
    conditions: withReplicaFailure(rollout, conditions) as DeploymentStatus["conditions"],
  };
}

function isProgressing(before: DeploymentStatus | undefined, after: DeploymentStatus): boolean {
  const old = (s: DeploymentStatus | undefined) => (s?.replicas ?? 0) - (s?.updatedReplicas ?? 0);
  const increased = (of: (s: DeploymentStatus | undefined) => number | undefined) =>
    (of(after) ?? 0) > (of(before) ?? 0);
  return (
    old(after) < old(before) ||
    increased((s) => s?.updatedReplicas) ||
    increased((s) => s?.readyReplicas) ||
    increased((s) => s?.availableReplicas)
  );
}

function isTimedOut(rollout: Rollout, status: DeploymentStatus): boolean {
  const left = deadlineLeftMs(rollout.deployment, status, rollout.nowMs);
  const current = findCondition((status.conditions ?? []) as Conditions, "Progressing");
  return current?.reason === TIMED_OUT || (left !== undefined && left < 0);
}

export function hasDeadline(deployment: Deployment): boolean {
  const seconds = deployment.spec?.progressDeadlineSeconds;
  return seconds !== undefined && seconds !== null && seconds !== NO_DEADLINE;
}

/**
 * Returns the milliseconds until a rollout without progress exceeds its deadline, or undefined if
 * there is no such rollout.
 */
export function deadlineLeftMs(
  deployment: Deployment,
  status: DeploymentStatus,
  nowMs: number,
): number | undefined {
  const current = findCondition((status.conditions ?? []) as Conditions, "Progressing");
  const seconds = deployment.spec.progressDeadlineSeconds;
  if (seconds === undefined || !hasDeadline(deployment) || !current?.lastUpdateTime) {
    return undefined;
  }
  if (current.reason === NEW_SET_AVAILABLE || current.reason === TIMED_OUT) return undefined;
  return Date.parse(current.lastUpdateTime) + seconds * 1000 - nowMs;
}

/**
 * Copies the condition ReplicaFailure from a ReplicaSet that cannot create its pods, for example
 * because of a quota.
 */
function withReplicaFailure(rollout: Rollout, conditions: Conditions): Conditions {
  const failing = (set: ReplicaSet | undefined) =>
    findCondition((set?.status?.conditions ?? []) as Conditions, "ReplicaFailure");
  const replicaFailure =
    failing(rollout.newSet) ?? rollout.oldSets.map(failing).find((c) => c !== undefined);
  if (!replicaFailure) return withoutCondition(conditions, "ReplicaFailure");
  return withCondition(
    conditions,
    { ...replicaFailure, lastUpdateTime: rfc3339(rollout.nowMs) },
    rollout.nowMs,
  );
}
