import {
  type Deployment,
  Deployments,
  getControllerRef,
  isAlreadyExists,
  isApiError,
  type ReplicaSet,
  ReplicaSets,
} from "@flotilla/api";
import { type Clock, rfc3339 } from "@flotilla/base";
import type { ApiClient, EventRecorder } from "@flotilla/client";
import {
  type StatusCondition,
  sameTemplate,
  semanticEqual,
  withCondition,
} from "@flotilla/controller";
import { REVISION } from "./annotations.ts";
import { type DeploymentPlan, describeWrite } from "./plan.ts";
import type { Write } from "./rollout.ts";
import { hasDeadline } from "./status.ts";

interface Deps {
  client: ApiClient;
  clock: Clock;
  recorder: EventRecorder;
}

/**
 * Executes a plan from `planDeployment`: first the writes to ReplicaSets, then the Deployment's
 * status.
 */
export async function executePlan(
  deps: Deps,
  deployment: Deployment,
  plan: DeploymentPlan,
): Promise<void> {
  for (const write of plan.writes) {
    await writeReplicaSet(deps, deployment, write);
    const message = describeWrite(write);
    if (message) deps.recorder.event(deployment, "Normal", "ScalingReplicaSet", message);
  }
  if (!plan.revision && semanticEqual(plan.status, deployment.status)) return;
  // As upstream, the revision annotation is written together with the status. An update of the
  // Deployment itself would raise its generation.
  const annotations = {
    ...deployment.metadata.annotations,
    ...(plan.revision ? { [REVISION]: plan.revision } : {}),
  };
  await deps.client.updateStatus(Deployments, {
    ...deployment,
    metadata: { ...deployment.metadata, annotations },
    status: plan.status,
  });
}

async function writeReplicaSet(deps: Deps, deployment: Deployment, write: Write): Promise<void> {
  const { set } = write;
  const { name, namespace, uid } = set.metadata;
  if (write.kind === "create") return create(deps, deployment, set);
  if (write.kind === "update") {
    await deps.client.update(ReplicaSets, set);
  } else {
    await deps.client.delete(ReplicaSets, name!, { namespace, preconditions: { uid } });
  }
}

async function create(deps: Deps, deployment: Deployment, set: ReplicaSet): Promise<void> {
  try {
    await deps.client.create(ReplicaSets, set);
  } catch (error) {
    if (isAlreadyExists(error)) return resolveCollision(deps, deployment, set, error);
    if (isApiError(error)) await reportFailure(deps, deployment, set, error.message);
    throw error;
  }
}

/**
 * Handles a name collision. A ReplicaSet with this name already exists. If it is ours and has the
 * same template, the cache is just stale. Otherwise collisionCount is incremented, which changes
 * the hash in the name.
 */
async function resolveCollision(
  { client }: Deps,
  deployment: Deployment,
  set: ReplicaSet,
  error: Error,
): Promise<void> {
  const { name, namespace } = set.metadata;
  const found = await client.get(ReplicaSets, name!, { namespace });
  const isOwned = getControllerRef(found)?.uid === deployment.metadata.uid;
  // The retry waits for the cache.
  if (isOwned && sameTemplate(found.spec?.template, set.spec?.template)) throw error;
  const status = {
    ...deployment.status,
    collisionCount: (deployment.status?.collisionCount ?? 0) + 1,
  };
  await client.updateStatus(Deployments, { ...deployment, status });
  throw error;
}

async function reportFailure(
  { client, clock, recorder }: Deps,
  deployment: Deployment,
  set: ReplicaSet,
  why: string,
): Promise<void> {
  const reason = "ReplicaSetCreateError";
  const message = `Failed to create new replica set "${set.metadata.name}": ${why}`;
  recorder.event(deployment, "Warning", reason, message);
  if (!hasDeadline(deployment)) return;
  const condition = {
    type: "Progressing",
    status: "False",
    reason,
    message,
    lastUpdateTime: rfc3339(clock.now()),
  };
  const conditions = withCondition(
    (deployment.status?.conditions ?? []) as StatusCondition[],
    condition,
    clock.now(),
  );
  if (semanticEqual(conditions, deployment.status?.conditions)) return;
  // The caller throws the error of the creation, which matters more. Its retry writes this
  // condition again.
  await client
    .updateStatus(Deployments, { ...deployment, status: { ...deployment.status, conditions } })
    .catch(() => {});
}
