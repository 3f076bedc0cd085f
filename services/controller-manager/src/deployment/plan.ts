import { type Deployment, findCondition, type ReplicaSet, type Stored } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { type StatusCondition, withCondition } from "@flotilla/controller";
import { REVISION } from "./annotations.ts";
import { cleanUpHistory } from "./history.ts";
import { ensureNewSet } from "./new-set.ts";
import { getReplicas, Rollout, type Write } from "./rollout.ts";
import { scaleStep } from "./scaling.ts";
import {
  calculateStatus,
  type DeploymentStatus,
  deadlineLeftMs,
  hasDeadline,
  NEW_SET_AVAILABLE,
  syncRolloutStatus,
  TIMED_OUT,
} from "./status.ts";
import { recreateStep, rollingStep } from "./strategies.ts";

export interface DeploymentView {
  deployment: Stored<Deployment>;
  /** ReplicaSets that the Deployment owns. */
  sets: ReplicaSet[];
  /** Whether a pod of an old ReplicaSet is still running. Only the strategy Recreate calls this. */
  oldPodsRunning: (newSet: ReplicaSet | undefined) => boolean;
  nowMs: number;
}

export interface DeploymentPlan {
  writes: Write[];
  /** New value of the Deployment's own revision annotation, if it must change. */
  revision?: string;
  status: DeploymentStatus;
  /** Time after which the progress deadline must be checked. */
  requeueAfterMs?: number;
}

/**
 * Plans one reconciliation of a Deployment, following upstream's deployment controller (sync,
 * rolling, recreate, progress).
 */
export function planDeployment(view: DeploymentView): DeploymentPlan {
  const { deployment } = view;
  const rollout = new Rollout(deployment, view.sets, view.nowMs);
  if (deployment.metadata.deletionTimestamp !== undefined) {
    return { writes: [], status: calculateStatus(rollout, getConditions(deployment)) };
  }
  const before = rollout.newSet;
  let conditions = pauseConditions(rollout);
  const paused = deployment.spec?.paused === true;
  let tracksProgress = false;

  if (paused || rollout.isScaling()) {
    ensureNewSet(rollout, { create: false });
    scaleStep(rollout);
    if (paused) cleanUpHistory(rollout);
  } else if (rollout.isRolling) {
    ensureNewSet(rollout, { create: true });
    rollingStep(rollout);
    tracksProgress = true;
  } else {
    ensureNewSet(rollout, { create: false });
    recreateStep(rollout, view.oldPodsRunning(rollout.newSet), () =>
      ensureNewSet(rollout, { create: true }),
    );
    tracksProgress = true;
  }

  if (!paused) conditions = newSetCondition(rollout, before, conditions);
  let status = calculateStatus(rollout, conditions);
  if (tracksProgress) status = syncRolloutStatus(rollout, status);
  const revision = rollout.newSet?.metadata.annotations?.[REVISION];
  const left = tracksProgress ? deadlineLeftMs(deployment, status, view.nowMs) : undefined;
  return {
    writes: rollout.writes,
    ...(revision && deployment.metadata.annotations?.[REVISION] !== revision ? { revision } : {}),
    status,
    ...(left === undefined ? {} : { requeueAfterMs: Math.max(left, 0) + 1_000 }),
  };
}

/** Returns the message of the event for a write, or undefined if there is none. */
export function describeWrite(write: Write): string | undefined {
  const name = write.set.metadata.name;
  if (write.kind === "create") {
    return getReplicas(write.set) > 0
      ? `Scaled up replica set ${name} from 0 to ${getReplicas(write.set)}`
      : undefined;
  }
  if (write.kind !== "update" || !write.scaled) return undefined;
  const { from, to } = write.scaled;
  return `Scaled ${to > from ? "up" : "down"} replica set ${name} from ${from} to ${to}`;
}

const getConditions = (deployment: Deployment): StatusCondition[] =>
  (deployment.status?.conditions ?? []) as StatusCondition[];

function progressing(
  rollout: Rollout,
  status: string,
  reason: string,
  message: string,
): StatusCondition {
  return { type: "Progressing", status, reason, message, lastUpdateTime: rfc3339(rollout.nowMs) };
}

/**
 * Updates the Progressing condition after a pause or resume. The progress deadline doesn't run
 * during a pause and is reset on resume.
 */
function pauseConditions(rollout: Rollout): StatusCondition[] {
  const { deployment, nowMs } = rollout;
  const conditions = getConditions(deployment);
  if (!hasDeadline(deployment)) return conditions;
  const current = findCondition(conditions, "Progressing");
  if (current?.reason === TIMED_OUT) return conditions;
  const pausedBefore = current?.reason === "DeploymentPaused";
  if (deployment.spec?.paused && !pausedBefore) {
    return withCondition(
      conditions,
      progressing(rollout, "Unknown", "DeploymentPaused", "Deployment is paused"),
      nowMs,
    );
  }
  if (!deployment.spec?.paused && pausedBefore) {
    return withCondition(
      conditions,
      progressing(rollout, "Unknown", "DeploymentResumed", "Deployment is resumed"),
      nowMs,
    );
  }
  return conditions;
}

function newSetCondition(
  rollout: Rollout,
  before: ReplicaSet | undefined,
  conditions: StatusCondition[],
): StatusCondition[] {
  const name = rollout.newSet?.metadata.name;
  if (!name || !hasDeadline(rollout.deployment)) return conditions;
  if (!before) {
    const created = progressing(
      rollout,
      "True",
      "NewReplicaSetCreated",
      `Created new replica set "${name}"`,
    );
    return withCondition(conditions, created, rollout.nowMs);
  }
  const current = findCondition(conditions, "Progressing");
  // After a rollback no ReplicaSet is created, but the progress deadline must be reset.
  const rolledBack =
    current?.reason === NEW_SET_AVAILABLE || current?.reason === TIMED_OUT
      ? isRollback(rollout)
      : false;
  if (current && !rolledBack) return conditions;
  return withCondition(
    conditions,
    progressing(rollout, "True", "FoundNewReplicaSet", `Found new replica set "${name}"`),
    rollout.nowMs,
  );
}

function isRollback(rollout: Rollout): boolean {
  return (
    rollout.deployment.metadata.annotations?.[REVISION] !==
    rollout.newSet?.metadata.annotations?.[REVISION]
  );
}
