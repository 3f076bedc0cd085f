import {
  type DaemonSet,
  HorizontalPodAutoscalers,
  matchesLabelSelector,
  matchesLabels,
  PodDisruptionBudgets,
  Services,
} from "@flotilla/api";
import { getWorkloadType, WORKLOAD_KINDS } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import type { Placement, Workload } from "../model/application.ts";

/** Reads the workloads of a copy that have pods, including those that operators have created. */
export async function readWorkloads(api: ApiClient, placement: Placement): Promise<Workload[]> {
  const lists = await Promise.all(
    [...placement.namespaces].map(([written, actual]) => readIn(api, written, actual)),
  );

  const all = lists.flat().filter(({ replicas }) => replicas > 0);
  return all.map((workload) => {
    const { namespace, kind, name } = workload;
    const isAmbiguous = all.some((other) => other !== workload && other.name === name);
    return { ...workload, id: isAmbiguous ? `${namespace}-${kind.toLowerCase()}-${name}` : name };
  });
}

async function readIn(
  api: ApiClient,
  written: string,
  namespace: string,
): Promise<Omit<Workload, "id">[]> {
  const [services, budgets, autoscalers] = await Promise.all([
    api.list(Services, { namespace }),
    api.list(PodDisruptionBudgets, { namespace }),
    api.list(HorizontalPodAutoscalers, { namespace }),
  ]);

  const lists = WORKLOAD_KINDS.map(async (kind) => {
    const { items } = await api.list(getWorkloadType(kind), { namespace });
    return items.map((object) => {
      const { name } = object.metadata;
      const { labels } = object.spec.template.metadata ?? {};
      const { desiredNumberScheduled } = (object as object as DaemonSet).status ?? {};
      return {
        kind,
        namespace: written,
        name,
        // A DaemonSet has a status only when its controller has seen it.
        replicas:
          object.spec.replicas ??
          (object.status?.observedGeneration ? (desiredNumberScheduled ?? 0) : 1),
        object,
        services: services.items.filter(({ spec: { selector = {} } = {} }) => {
          return Object.keys(selector).length > 0 && matchesLabels(selector, labels);
        }),
        budget: budgets.items.find(({ spec }) => matchesLabelSelector(spec?.selector, labels)),
        autoscaler: autoscalers.items.find(
          ({ spec }) => spec?.scaleTargetRef.kind === kind && spec.scaleTargetRef.name === name,
        ),
      };
    });
  });
  return (await Promise.all(lists)).flat();
}
