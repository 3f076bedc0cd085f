import {
  type DaemonSet,
  type Deployment,
  HorizontalPodAutoscalers,
  isPodTerminal,
  matchesLabelSelector,
  matchesLabels,
  type Pod,
  PodDisruptionBudgets,
  Services,
} from "@flotilla/api";
import { getWorkloadType, isWorkloadKind, WORKLOAD_KINDS } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import { findOwner, type Placement, type Workload } from "../model/application.ts";

/** An owner's object, and the labels that its pods have. */
type Found = Pick<Workload, "kind" | "name" | "replicas" | "object"> & {
  labelSets: (Record<string, string> | undefined)[];
};

/**
 * Reads the workloads of a copy that have pods, including those that operators have created.
 * @param pods the copy's pods, from which the workloads of other kinds than the built-in ones are derived
 */
export async function readWorkloads(
  api: ApiClient,
  placement: Placement,
  pods: readonly Pod[],
): Promise<Workload[]> {
  const lists = await Promise.all(
    [...placement.namespaces].map(([written, actual]) => readIn(api, written, actual, pods)),
  );

  const all = lists.flat().filter(({ replicas }) => replicas > 0);
  return all.map((workload) => {
    const { namespace, kind, name } = workload;
    const isAmbiguous = all.some((other) => other !== workload && other.name === name);
    return { ...workload, id: isAmbiguous ? `${namespace}-${kind.toLowerCase()}-${name}` : name };
  });
}

async function readBuiltIn(api: ApiClient, namespace: string): Promise<Found[]> {
  const lists = WORKLOAD_KINDS.map(async (kind) => {
    const { items } = await api.list(getWorkloadType(kind), { namespace });
    return items.map((object) => {
      const { desiredNumberScheduled = 0 } = (object as object as DaemonSet).status ?? {};
      // A DaemonSet has a status only when its controller has seen it.
      const replicas =
        object.spec.replicas ?? (object.status?.observedGeneration ? desiredNumberScheduled : 1);
      return {
        kind,
        name: object.metadata.name,
        replicas,
        object,
        labelSets: [object.spec.template.metadata?.labels],
      };
    });
  });
  return (await Promise.all(lists)).flat();
}

/** Groups the pods of other owners. The labels that all of an owner's pods have select them. */
function deriveFromPods(pods: readonly Pod[]): Found[] {
  const owned = pods
    .filter((pod) => !isPodTerminal(pod) && !pod.metadata.deletionTimestamp)
    .map((pod) => ({ pod, owner: findOwner(pod) }))
    .filter(({ owner }) => owner && !isWorkloadKind(owner.kind));

  const found: Found[] = [];
  for (const group of Map.groupBy(owned, ({ owner }) => JSON.stringify(owner)).values()) {
    const { pod, owner } = group[0] ?? {};
    if (!pod || !owner) continue;

    const labelSets = group.map(({ pod }) => pod.metadata.labels);
    const common = Object.entries(pod.metadata.labels ?? {}).filter(([key, value]) =>
      labelSets.every((labels) => labels?.[key] === value),
    );
    const labels = Object.fromEntries(common);
    const object: Deployment = {
      metadata: { name: owner.name, namespace: owner.namespace },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: pod.spec },
      },
    };
    found.push({ kind: owner.kind, name: owner.name, replicas: group.length, object, labelSets });
  }
  return found;
}

async function readIn(
  api: ApiClient,
  written: string,
  namespace: string,
  pods: readonly Pod[],
): Promise<Omit<Workload, "id">[]> {
  const [builtIn, services, budgets, autoscalers] = await Promise.all([
    readBuiltIn(api, namespace),
    api.list(Services, { namespace }),
    api.list(PodDisruptionBudgets, { namespace }),
    api.list(HorizontalPodAutoscalers, { namespace }),
  ]);
  const others = deriveFromPods(pods.filter(({ metadata }) => metadata.namespace === namespace));

  return [...builtIn, ...others].map(({ labelSets, ...found }) => ({
    ...found,
    namespace: written,
    services: services.items.filter(
      ({ spec: { selector = {} } = {} }) =>
        Object.keys(selector).length > 0 &&
        labelSets.some((labels) => matchesLabels(selector, labels)),
    ),
    budget: budgets.items.find(({ spec }) =>
      labelSets.some((labels) => matchesLabelSelector(spec?.selector, labels)),
    ),
    autoscaler: autoscalers.items.find(
      ({ spec }) =>
        spec?.scaleTargetRef.kind === found.kind && spec.scaleTargetRef.name === found.name,
    ),
  }));
}
