import { matchesLabels, type Pod, type Service, type Stored } from "@flotilla/api";
import { getLabelKeys, type Informer, labelKey } from "@flotilla/client";
import { type Reconciler, selfKey } from "@flotilla/controller";
import { isSelecting } from "./pod-endpoints.ts";

/**
 * Indexes each service by the first label of its selector. A pod that the service selects must have
 * that label.
 */
export const selectorIndex = {
  selector({ metadata, spec }: Service): string[] {
    const [first] = Object.entries(spec.selector ?? {});
    return first ? [labelKey(metadata.namespace, first)] : [];
  },
};

/**
 * Queues each service that a change of a service or pod may affect. The informer of the services
 * must have the `selectorIndex`.
 */
export function watchServices(
  controller: Reconciler,
  services: Informer<Service>,
  pods: Informer<Pod>,
): void {
  const selecting = (pod: Pod) =>
    getLabelKeys(pod)
      .flatMap((key) => services.lister.byIndex("selector", key))
      .filter(
        (service) =>
          isSelecting(service) && matchesLabels(service.spec.selector ?? {}, pod.metadata.labels),
      )
      .map(selfKey);
  controller.watch(services, selfKey);
  controller.watch(pods, selecting, { changed: affectsEndpoints });
}

/** Returns whether an update of the pod can change endpoints. Most status updates can't. */
function affectsEndpoints(pod: Pod, old: Pod): boolean {
  const relevantFields = (p: Pod) => [
    p.metadata.labels,
    p.metadata.deletionTimestamp,
    p.spec?.nodeName,
    p.status?.phase,
    p.status?.podIPs,
    p.status?.podIP,
    p.status?.conditions?.find((c) => c.type === "Ready")?.status,
  ];
  return JSON.stringify(relevantFields(pod)) !== JSON.stringify(relevantFields(old));
}

/** Returns the pods that a service selects. */
export function selectedPods(
  { metadata: { namespace }, spec: { selector } }: Service,
  pods: Informer<Pod>,
): Stored<Pod>[] {
  return selector ? pods.lister.list({ namespace, selector: { matchLabels: selector } }) : [];
}
