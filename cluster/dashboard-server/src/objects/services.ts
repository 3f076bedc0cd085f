import { type EndpointSlice, EndpointSlices, type Service, Services } from "@flotilla/api";
import { serviceHosts } from "@flotilla/cluster-spec/service-proxy/index.ts";
import type { Key } from "@flotilla/recording";
import type { Sources } from "../collector.ts";
import type { ObjectView } from "./view.ts";

const SERVICE_LABEL = "kubernetes.io/service-name";

interface Known {
  service?: { type: string; address: string; hosts: string[]; hasSelector: boolean };
  /**
   * The listed pods in each EndpointSlice of the Service, and the number of ready ones that are
   * unlisted.
   */
  slices: Map<string, { pods: { pod: Key<"pod">; isReady: boolean }[]; unlistedReady: number }>;
  endpoints: Key<"pod">[];
}

function without(pods: readonly Key<"pod">[], others: readonly Key<"pod">[]): Key<"pod">[] {
  const excluded = new Set(others);
  return pods.filter((pod) => !excluded.has(pod));
}

/** Combines Services and their EndpointSlices into one entry each. */
export function services({
  live,
  unlisted,
}: Sources): [ObjectView<Service>, ObjectView<EndpointSlice>] {
  const known = new Map<Key<"service">, Known>();
  const owners = new Map<string, Key<"service">>();

  const entryFor = (key: Key<"service">): Known => {
    const found = known.get(key) ?? { slices: new Map(), endpoints: [] };
    known.set(key, found);
    return found;
  };

  const changed = (key: Key<"service">, at: number, { isInitial = false } = {}) => {
    const entry = entryFor(key);
    const before = entry.endpoints;
    const all = [...entry.slices.values()].flatMap(({ pods }) => pods);
    const unlistedEndpoints =
      [...entry.slices.values()].reduce((sum, { unlistedReady }) => sum + unlistedReady, 0) ||
      undefined;
    const listPods = ({ ready }: { ready: boolean }) =>
      [...new Set(all.filter(({ isReady }) => isReady === ready).map(({ pod }) => pod))].sort();
    entry.endpoints = listPods({ ready: true });

    const added = without(entry.endpoints, before);
    const removed = without(before, entry.endpoints);
    if (!isInitial && added.length + removed.length > 0) {
      live.report({ type: "endpoints-changed", at, service: key, added, removed });
    }

    if (entry.service) {
      live.set(key, {
        ...entry.service,
        endpoints: entry.endpoints,
        unlistedEndpoints,
        notReady: listPods({ ready: false }),
      });
    } else {
      live.delete(key);
    }
    if (!entry.service && entry.slices.size === 0) known.delete(key);
  };

  return [
    {
      type: Services,
      getKey: ({ metadata: { namespace, name } }) => `service/${namespace}/${name}`,
      set(service, at, isInitial) {
        const { metadata, spec } = service;
        const key: Key<"service"> = `service/${metadata.namespace}/${metadata.name}`;
        const address = spec?.externalName ?? spec?.clusterIP ?? "";
        const hasSelector =
          spec?.type !== "ExternalName" && Object.keys(spec?.selector ?? {}).length > 0;
        entryFor(key).service = {
          type: spec?.type ?? "ClusterIP",
          address,
          hosts: serviceHosts(service),
          hasSelector,
        };
        changed(key, at, { isInitial });
      },
      delete(namespace, name, at) {
        const key: Key<"service"> = `service/${namespace}/${name}`;
        delete entryFor(key).service;
        changed(key, at);
      },
    },
    {
      type: EndpointSlices,
      set({ metadata: { namespace, name, labels }, endpoints }, at, isInitial) {
        const service = labels?.[SERVICE_LABEL];
        if (!service) return;

        const key: Key<"service"> = `service/${namespace}/${service}`;
        const pods = (endpoints ?? [])
          .filter(({ targetRef }) => targetRef?.kind === "Pod")
          .map(({ conditions, targetRef }) => ({
            pod: `pod/${targetRef!.namespace}/${targetRef!.name}` as const,
            isReady: conditions?.ready !== false,
          }));

        owners.set(`${namespace}/${name}`, key);
        const unlistedReady = pods.filter(
          ({ pod, isReady }) => isReady && unlisted.has(pod),
        ).length;
        entryFor(key).slices.set(name!, {
          pods: pods.filter(({ pod }) => !unlisted.has(pod)),
          unlistedReady,
        });
        changed(key, at, { isInitial });
      },
      delete(namespace, name, at) {
        const key = owners.get(`${namespace}/${name}`);
        owners.delete(`${namespace}/${name}`);
        if (!key) return;
        entryFor(key).slices.delete(name);
        changed(key, at);
      },
    },
  ];
}
