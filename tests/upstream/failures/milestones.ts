// What someone who watches the API sees, in words that are the same in every run.
import type { EndpointSlice, Endpoints, Event, Lease, Node, Pod } from "@flotilla/api";

/** A collection, and the states that one of its objects is in. */
export interface Subject {
  path: string;
  fieldSelector?: string;
  /** @param original the object before the failure, if it existed */
  listStates(object: any, original: any): (string | false | undefined)[];
}

const listConditions = (status?: { conditions?: { type: string; status: string }[] }): string[] =>
  (status?.conditions ?? [])
    .filter(({ type }) => type === "Ready" || type === "DisruptionTarget")
    .map((condition) => `${condition.type}=${condition.status}`);

export const WORKLOAD_SUBJECTS: Record<string, Subject> = {
  node: {
    path: "/api/v1/nodes",
    fieldSelector: "metadata.name=worker2",
    listStates: ({ spec, status }: Node) => [
      ...listConditions(status),
      ...(spec?.taints ?? []).map(({ key, effect }) => `${key.split("/").at(-1)}:${effect}`),
      !spec?.taints?.length && "no taints",
    ],
  },
  pod: {
    path: "/api/v1/namespaces/default/pods",
    listStates({ metadata, spec, status }: Pod, original?: Pod) {
      if (original) return [...listConditions(status), metadata.deletionTimestamp && "terminating"];

      const restartCount = status?.containerStatuses?.[0]?.restartCount ?? 0;
      return [
        "new one created",
        spec?.nodeName && "new one bound",
        listConditions(status).includes("Ready=True") && "new one ready",
        restartCount > 0 && `restart ${restartCount}`,
      ];
    },
  },
  endpoints: {
    path: "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
    listStates({ metadata, endpoints }: EndpointSlice) {
      const ready = (endpoints ?? []).filter(({ conditions }) => conditions?.ready);
      return [metadata.name?.startsWith("web-") && ready.length < 2 && `${ready.length} ready`];
    },
  },
  event: {
    path: "/api/v1/namespaces/default/events",
    listStates: ({ involvedObject, reason }: Event) => [`${involvedObject.kind} ${reason}`],
  },
};

export const API_SERVER_ENDPOINTS: Subject = {
  path: "/api/v1/namespaces/default/endpoints",
  fieldSelector: "metadata.name=kubernetes",
  listStates: ({ subsets }: Endpoints) => [(subsets?.[0]?.addresses?.length ?? 0) < 3 && "shrinks"],
};

export const describeLease = (name: string): Subject => ({
  path: "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases",
  fieldSelector: `metadata.name=${name}`,
  listStates: ({ spec }: Lease, original: Lease) => [
    spec?.holderIdentity !== original.spec?.holderIdentity && "new leader",
  ],
});

/**
 * Returns a function that turns each watch event into the states that its object has entered.
 * @param items the list at which the watch starts
 */
export function trackStates({ listStates }: Subject, items: any[]) {
  const originals = new Map(items.map((item) => [item.metadata.uid, item]));
  const states = new Map(items.map((item) => [item.metadata.uid, listStates(item, item)]));

  return ({ type, object }: { type: string; object: any }): string[] => {
    if (type === "ERROR") return [];

    // An event that happens again is modified, and one that expires is deleted.
    const isEvent = object.kind === "Event";
    if (type === "DELETED") return isEvent ? [] : ["deleted"];

    const { uid } = object.metadata;
    const before = isEvent ? [] : states.get(uid);
    const after = listStates(object, originals.get(uid));
    states.set(uid, after);
    return after.flatMap((state) => (state && !before?.includes(state) ? state : []));
  };
}
