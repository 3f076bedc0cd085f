import { isNotFound, type Pod, Pods, type Stored } from "@flotilla/api";
import { type Clock, rfc3339 } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { type StatusCondition, withCondition } from "@flotilla/controller";

/** Records on a pod why it is about to be deleted (condition DisruptionTarget, KEP-3329). */
export async function markDisrupted(
  deps: { client: ApiClient; clock: Clock },
  pod: Stored<Pod>,
  why: { reason: string; message: string; phase?: "Failed" },
): Promise<void> {
  const now = deps.clock.now();

  const old = (pod.status?.conditions ?? []) as StatusCondition[];
  const { phase, ...rest } = why;
  const observedGeneration = pod.metadata.generation;
  const condition = {
    type: "DisruptionTarget",
    status: "True",
    ...rest,
    observedGeneration,
    lastProbeTime: null,
  };

  // A strategic merge patch replaces only the condition with this type.
  const conditions = withCondition(old, condition as StatusCondition, now).filter(
    ({ type }) => type === condition.type,
  );
  const failed = phase && pod.status?.phase !== "Succeeded" ? { phase, observedGeneration } : {};
  const started = pod.status?.startTime ? {} : { startTime: rfc3339(now) };

  const { name, namespace, uid } = pod.metadata;
  const patch = {
    type: "strategic" as const,
    body: { metadata: { uid }, status: { ...started, ...failed, conditions } },
  };
  await deps.client
    .patch(Pods, name, patch, { namespace, subresource: "status" })
    .catch((error) => {
      if (!isNotFound(error)) throw error;
    });
}
