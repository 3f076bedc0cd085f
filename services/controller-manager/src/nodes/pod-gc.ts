import { isNotFound, isPodTerminal, Nodes, type Pod, Pods, type Stored } from "@flotilla/api";
import { type Needs, startReconciler } from "../context.ts";
import { markDisrupted } from "../shared/disruption.ts";
import { tolerateNotFound } from "../shared/tolerate-errors.ts";
import { planPodGc } from "./pod-gc-plan.ts";

/**
 * Upstream's interval between two runs, and how long a node must be missing before its pods are
 * deleted.
 */
const PERIOD_MS = 20_000;
const NODE_LOST = {
  reason: "DeletionByPodGC",
  message: "PodGC: node no longer exists",
  phase: "Failed",
} as const;
const QUARANTINE_MS = 40_000;
const KEY = "all";

/** Deletes pods that no kubelet will ever clean up (upstream's PodGC). */
export function startPodGarbageCollector(
  context: Needs<"client" | "informers", "terminatedPodGcThreshold">,
): void {
  const { client, clock, config, informers, log } = context;
  const nodes = informers.informer(Nodes);
  const pods = informers.informer(Pods);
  /** Monotonic time at which each missing node was first noticed. */
  const missing = new Map<string, number>();

  const collector = startReconciler(context, [nodes, pods], {
    name: "pod_gc",
    reconcile: async () => {
      const byName = new Map(nodes.lister.list().map((n) => [n.metadata.name, n]));
      const plan = planPodGc(pods.lister.list(), byName, config.terminatedPodGcThreshold);
      const deleted = await confirmedDeleted(plan.orphaned);
      // A pod whose deletion is rejected, for example by a webhook, must not block the collection
      // of the others.
      const errors: unknown[] = [];
      const collectError = (error: unknown) => errors.push(error);
      for (const pod of plan.orphaned.filter(
        (p) => p.spec.nodeName && deleted.has(p.spec.nodeName),
      )) {
        await remove(pod, NODE_LOST).catch(collectError);
      }
      for (const pod of [
        ...plan.terminated,
        ...plan.unscheduledTerminating,
        ...plan.outOfService,
      ]) {
        await remove(pod).catch(collectError);
      }
      if (errors.length === 0) return { requeueAfterMs: PERIOD_MS };
      // The backoff after repeated errors grows beyond the period.
      collector.queue.addAfter(KEY, PERIOD_MS);
      throw errors[0];
    },
  });

  /**
   * Returns the nodes that have been missing for long enough and don't exist on the server either.
   */
  async function confirmedDeleted(orphaned: Pod[]): Promise<Set<string>> {
    const names = new Set(
      orphaned.map((p) => p.spec.nodeName).filter((name) => name !== undefined && name !== null),
    );
    for (const name of missing.keys()) if (!names.has(name)) missing.delete(name);
    const deleted = new Set<string>();
    for (const name of names) {
      const since = missing.get(name) ?? clock.monotonic();
      missing.set(name, since);
      if (clock.monotonic() - since < QUARANTINE_MS) continue;
      await client.get(Nodes, name).catch((error) => {
        if (!isNotFound(error)) throw error;
        deleted.add(name);
      });
    }
    return deleted;
  }

  async function remove(
    pod: Stored<Pod>,
    why?: { reason: string; message: string; phase: "Failed" },
  ): Promise<void> {
    const { name, namespace, uid } = pod.metadata;
    log.info("collecting pod", { pod: `${namespace}/${name}`, why: why?.message });
    // A finalizer may keep the pod, and a Job may wait for a terminal phase before it replaces it.
    if (!isPodTerminal(pod)) await (why ? markDisrupted(context, pod, why) : markFailed(pod));
    await tolerateNotFound(
      client.delete(Pods, name, { namespace, gracePeriodSeconds: 0, preconditions: { uid } }),
    );
  }

  async function markFailed({
    metadata: { name, namespace, uid, generation },
  }: Stored<Pod>): Promise<void> {
    const body = { metadata: { uid }, status: { phase: "Failed", observedGeneration: generation } };
    await tolerateNotFound(
      client.patch(Pods, name, { type: "strategic", body }, { namespace, subresource: "status" }),
    );
  }

  collector.queue.add(KEY);
  // No kubelet has to terminate a pod that was deleted before it was scheduled, so it can be
  // removed immediately.
  collector.watch(
    pods,
    (pod) => (pod.metadata.deletionTimestamp && !pod.spec?.nodeName ? KEY : undefined),
    { on: ["update"] },
  );
}
