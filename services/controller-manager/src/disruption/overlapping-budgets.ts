import type { Pod, Stored } from "@flotilla/api";
import { type EventRecorder, type Informer, splitKey } from "@flotilla/client";
import type { KeysOf } from "@flotilla/controller";

/** Warns about pods that several budgets cover, since the eviction API refuses to evict these. */
export function warnOfOverlappingBudgets(
  recorder: EventRecorder,
  pods: Informer<Pod>,
  listBudgetKeys: KeysOf<Pod>,
): void {
  const warn = (pod: Stored<Pod>) => {
    const [chosen, ...more] = [...(listBudgetKeys(pod) ?? [])];
    if (chosen === undefined || more.length === 0) return;
    const { namespace, name } = pod.metadata;
    const message = `Pod "${namespace}"/"${name}" matches multiple PodDisruptionBudgets.  Chose "${splitKey(chosen).name}" arbitrarily.`;
    recorder.event(pod, "Warning", "MultiplePodDisruptionBudgets", message);
  };
  pods.subscribe({ add: warn, update: warn, delete: warn });
}
