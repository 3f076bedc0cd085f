import { HorizontalPodAutoscalers, isConflict } from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { MutationCache, selfKey, semanticEqual } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { record } from "../shared/events.ts";
import type { History } from "./normalize.ts";
import { planAutoscaler, planResized, type Resize, type Target } from "./plan.ts";
import { AutoscalerSources } from "./sources.ts";

const RESIZE_ATTEMPTS = 5;

/**
 * Scales the target of each HorizontalPodAutoscaler so that its metrics reach their target values.
 */
export function startAutoscalerController(
  context: Needs<
    "client" | "informers" | "readPath" | "recorder",
    "concurrentSyncs" | "horizontalPodAutoscaler"
  >,
): void {
  const { client, clock, config } = context;
  const { syncPeriodMs, downscaleStabilizationMs: downWindowMs } = config.horizontalPodAutoscaler;
  const recorder = context.recorder("horizontal-pod-autoscaler");
  const sources = new AutoscalerSources(context);
  const { autoscalers, scales } = sources;
  const mutationCache = new MutationCache(autoscalers);
  const histories = new Map<string, History>();

  const controller = startReconciler(context, sources.informers, {
    name: "horizontalpodautoscaler",
    workers: config.concurrentSyncs.horizontalPodAutoscaler,
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const cached = autoscalers.lister.get(name, namespace);
      if (!cached) {
        histories.delete(key);
        sources.forget(key);
        return undefined;
      }

      const autoscaler = mutationCache.latest(cached);
      const nowMs = clock.now();
      const read = await sources.read(autoscaler, nowMs);
      let plan = planAutoscaler({
        autoscaler,
        ...read,
        history: histories.get(key),
        downWindowMs,
        nowMs,
      });
      if (plan.resize) plan = planResized(plan, plan.resize, await resize(plan.resize), nowMs);

      if (plan.history) histories.set(key, plan.history);
      record(recorder, autoscaler, plan.events);

      if (!semanticEqual(plan.status, autoscaler.status)) {
        mutationCache.mutation(
          await client.updateStatus(HorizontalPodAutoscalers, {
            ...autoscaler,
            status: plan.status,
          }),
        );
      }
      return { requeueAfterMs: syncPeriodMs };
    },
  });

  /** Returns the error message if the rescale failed, otherwise undefined. */
  const resize = ({ target, replicas }: Resize): Promise<string | undefined> =>
    setReplicas(target, replicas, RESIZE_ATTEMPTS).then(
      () => undefined,
      (error) => (error as Error).message,
    );

  /**
   * Sets the target's replica count, and retries with a fresh scale after a conflict. The status of
   * a busy target often changes while its metrics are read, which makes the scale outdated.
   */
  async function setReplicas(
    { type, scale }: Target,
    replicas: number,
    attempts: number,
  ): Promise<void> {
    try {
      await scales.set(type, scale, replicas);
    } catch (error) {
      if (!isConflict(error) || attempts === 1) throw error;
      const { namespace, name } = scale.metadata;
      await setReplicas(
        { type, scale: await scales.get(type, namespace!, name!) },
        replicas,
        attempts - 1,
      );
    }
  }

  // Only changes of the spec count. Otherwise each write of the status would trigger another
  // reconciliation.
  controller.watch(autoscalers, selfKey, {
    changed: ({ spec }, old) => !semanticEqual(spec, old.spec),
  });
}
