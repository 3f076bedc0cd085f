import {
  isNotFound,
  type Pod,
  Pods,
  type Stored,
  type Taint,
  type Toleration,
  toleratesTaint,
} from "@flotilla/api";
import type { InformerSync } from "@flotilla/client";
import { splitKey } from "@flotilla/client";
import type { Reconciler } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { markDisrupted } from "./disruption.ts";

/** The decision whether to evict a pod. `atMs` is in milliseconds since the epoch. */
export type Eviction = { kind: "stay" } | { kind: "evict"; atMs: number };

/**
 * Returns the earliest time at which the toleration of one of the NoExecute taints expires. This is
 * `-Infinity` if a taint isn't tolerated at all, and `Infinity` if all are tolerated without a
 * limit.
 * @param since returns the time from which `tolerationSeconds` counts for a taint
 */
export function toleratedUntil(
  taints: readonly Taint[],
  tolerations: readonly Toleration[],
  since: (taint: Taint) => number,
): number {
  const deadlines = taints
    .filter(({ effect }) => effect === "NoExecute")
    .map((taint) => {
      const matching = tolerations.filter((one) => toleratesTaint(one, taint));
      if (matching.length === 0) return Number.NEGATIVE_INFINITY;
      const limits = matching
        .filter(({ tolerationSeconds }) => tolerationSeconds !== undefined)
        .map(({ tolerationSeconds }) => Number(tolerationSeconds));
      return limits.length === 0
        ? Number.POSITIVE_INFINITY
        : since(taint) + Math.max(0, Math.min(...limits)) * 1000;
    });
  return Math.min(Number.POSITIVE_INFINITY, ...deadlines);
}

export interface EvictionOptions {
  name: string;
  /** Informers that `plan` reads, besides the pod informer. */
  reads: InformerSync[];
  /**
   * Decides whether and when to evict a pod. Returning undefined drops a pending eviction without
   * recording an event.
   * @param sinceMs when the pod began to wait for its eviction, or now
   */
  plan(pod: Stored<Pod>, sinceMs: number): Eviction | undefined;
  /** Upstream's messages for the pod's events and for its condition DisruptionTarget. */
  texts: {
    component: string;
    event: string;
    evicting(key: string): string;
    canceling(key: string): string;
    reason: string;
    message: string;
  };
}

/** Starts a reconciler that evicts pods when `plan` says so. The caller adds the watches. */
export function startEvictions(
  context: Needs<"client" | "informers" | "recorder">,
  { name, reads, plan, texts }: EvictionOptions,
): Reconciler {
  const { client, clock, informers, log } = context;
  const recorder = context.recorder(texts.component);
  const pods = informers.informer(Pods);
  /**
   * Pods that will be deleted unless the taint is removed, with the time at which we noticed the
   * taint.
   */
  const waiting = new Map<string, number>();

  async function evict(pod: Stored<Pod>, key: string): Promise<void> {
    const { metadata, spec } = pod;
    log.info("evicting pod because of a taint", {
      controller: name,
      pod: key,
      node: spec?.nodeName,
    });
    recorder.event(pod, "Normal", texts.event, texts.evicting(key));
    await markDisrupted(context, pod, { reason: texts.reason, message: texts.message });
    const preconditions = { uid: metadata.uid };
    await client
      .delete(Pods, metadata.name, { namespace: metadata.namespace, preconditions })
      .catch((error) => {
        if (!isNotFound(error)) throw error;
      });
  }

  return startReconciler(context, [pods, ...reads], {
    name,
    workers: 8,
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const pod = pods.lister.get(name, namespace);
      const nowMs = clock.now();
      const eviction =
        pod && !pod.metadata.deletionTimestamp ? plan(pod, waiting.get(key) ?? nowMs) : undefined;
      if (!pod || !eviction) {
        waiting.delete(key);
        return;
      }
      if (eviction.kind === "stay") {
        if (waiting.delete(key)) recorder.event(pod, "Normal", texts.event, texts.canceling(key));
        return;
      }
      const leftMs = eviction.atMs - nowMs;
      if (leftMs > 0) {
        if (!waiting.has(key)) waiting.set(key, nowMs);
        return { requeueAfterMs: leftMs };
      }
      waiting.delete(key);
      await evict(pod, key);
      return;
    },
  });
}
