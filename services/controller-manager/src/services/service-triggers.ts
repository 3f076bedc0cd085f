import { matchesLabels, type Pod, type Service, type Stored } from "@flotilla/api";
import type { Informer } from "@flotilla/client";
import { keysInNamespace, type Reconciler, selfKey } from "@flotilla/controller";
import { isSelecting } from "./pod-endpoints.ts";

/** Queues each service that a change of a service or pod may affect. */
export function watchServices(controller: Reconciler, services: Informer<Service>, pods: Informer<Pod>): void {
  const selects = (service: Service, pod: Pod) => isSelecting(service) && matchesSelector(service, pod);
  controller.watch(services, selfKey);
  controller.watch(pods, keysInNamespace(services.lister, selects), { changed: affectsEndpoints });
}

/** Whether an update of the pod can change endpoints. Most status updates can't. */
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
export function selectedPods(service: Service, pods: Informer<Pod>): Stored<Pod>[] {
  const all = pods.lister.list({ namespace: service.metadata.namespace });
  return all.filter((pod) => matchesSelector(service, pod));
}

const matchesSelector = ({ spec: { selector } }: Service, pod: Pod): boolean =>
  selector !== undefined && matchesLabels(selector, pod.metadata.labels);
