import {
  findCondition,
  isPodTerminal,
  isPodTerminating,
  type Pod,
  Pods,
  type Stored,
} from "@flotilla/api";
import { assert, rfc3339 } from "@flotilla/base";
import { type Informer, splitKey } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";

const STALE_MS = 120_000;

/**
 * Resets the condition DisruptionTarget of pods whose eviction did not happen. Otherwise a Job's
 * failure policy would attribute a later crash to the eviction.
 */
export function startStaleTargets(context: Needs<"client">, pods: Informer<Pod>): void {
  const { client, clock } = context;

  const controller = startReconciler(context, [pods], {
    name: "stale_pod_disruption",
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const pod = pods.lister.get(name, namespace);
      const sinceMs = pod && targetSinceMs(pod);
      if (sinceMs === undefined) return undefined;

      const leftMs = sinceMs + STALE_MS - clock.now();
      if (leftMs > 0) return { requeueAfterMs: leftMs };

      assert(pod?.status?.conditions, "a pod with a DisruptionTarget condition has a status");
      const observedGeneration = pod.metadata.generation;
      const conditions = pod.status.conditions.map((each) =>
        each.type === "DisruptionTarget"
          ? {
              type: each.type,
              status: "False",
              observedGeneration,
              lastProbeTime: null,
              lastTransitionTime: rfc3339(clock.now()),
            }
          : each,
      );
      await client.updateStatus(Pods, { ...pod, status: { ...pod.status, conditions } } as Pod);
      return undefined;
    },
  });

  controller.watch(pods, (pod) => (targetSinceMs(pod) === undefined ? undefined : selfKey(pod)));
}

/**
 * Returns the time of the DisruptionTarget condition if it can become stale. One set by the kubelet
 * can't, since the kubelet may take arbitrarily long to terminate the pod.
 */
function targetSinceMs(pod: Stored<Pod>): number | undefined {
  const target = findCondition(pod.status?.conditions, "DisruptionTarget");
  const canGoStale =
    target?.status === "True" &&
    target.reason !== "TerminationByKubelet" &&
    !isPodTerminating(pod) &&
    !isPodTerminal(pod);
  return canGoStale
    ? Date.parse(target.lastTransitionTime ?? pod.metadata.creationTimestamp)
    : undefined;
}
