import { ignoreNotFound, jsonEqual, type KubeObject, replaceCondition } from "@flotilla/api";
import { Reconciler, selfKey } from "@flotilla/controller";
import {
  type AggregatedStatusItem,
  type ResourceBinding,
  type Work,
  Works,
} from "@flotilla/federation-api";
import { bindingCaches, bindingType } from "../bindings.ts";
import type { FederationContext } from "../context.ts";
import { type AnyObject, type MemberStatus, rulesFor } from "../interpreter/index.ts";
import { clusterOfWorks } from "../names.ts";
import { BY_BINDING, getBindingKey } from "./controller.ts";

type Status = NonNullable<ResourceBinding["status"]>;

/** Collects the status of an object from its Works, with one entry per cluster. */
export function aggregateStatus(works: readonly Work[]): AggregatedStatusItem[] {
  const items: AggregatedStatusItem[] = [];
  for (const work of works) {
    const clusterName = clusterOfWorks(work.metadata.namespace);
    if (clusterName === undefined) continue;
    const [manifest] = work.status?.manifestStatuses ?? [];
    const applied = work.status?.conditions?.find(({ type }) => type === "Applied");
    items.push({
      clusterName,
      ...(manifest?.status ? { status: manifest.status } : {}),
      applied: applied?.status === "True",
      ...(applied?.status === "False" ? { appliedMessage: applied.message ?? "" } : {}),
      health: manifest?.health ?? "Unknown",
    });
  }
  return items.sort((a, b) => (a.clusterName < b.clusterName ? -1 : 1));
}

/** Returns a binding's status with the aggregated status and the FullyApplied condition. */
export function withAggregated(
  { spec, status = {} }: ResourceBinding,
  works: readonly Work[],
  nowMs: number,
): Status {
  const items = aggregateStatus(works);
  const isApplied = (name: string) =>
    items.some(({ clusterName, applied }) => clusterName === name && applied);
  const targets = spec.clusters ?? [];
  const condition =
    targets.length > 0 && targets.every(({ name }) => isApplied(name))
      ? {
          status: "True",
          reason: "FullyAppliedSuccess",
          message: "All works have been successfully applied",
        }
      : {
          status: "False",
          reason: "FullyAppliedFailed",
          message: "Failed to apply all works, see status.aggregatedStatus for details",
        };
  return {
    ...status,
    conditions: replaceCondition(status.conditions, { type: "FullyApplied", ...condition }, nowMs),
    ...(items.length > 0 || status.aggregatedStatus ? { aggregatedStatus: items } : {}),
  };
}

/**
 * Returns the status that an object in the federation should have, or undefined if its kind has no
 * rule for that.
 */
export function templateStatus(
  object: AnyObject,
  { spec }: ResourceBinding,
  items: readonly AggregatedStatusItem[],
): KubeObject["status"] {
  const targets = (spec.clusters ?? []).map(({ name }) => name);
  // Clusters under eviction are excluded. The last status of a failed one would otherwise stay
  // forever.
  const members = items
    .filter(({ clusterName, status }) => targets.includes(clusterName) && status)
    .map(({ clusterName, status = {} }): MemberStatus => {
      const { generation, observedGeneration, resourceTemplateGeneration } = status as Record<
        string,
        number
      >;
      return {
        cluster: clusterName,
        status,
        isCurrent:
          resourceTemplateGeneration === Number(object.metadata.generation) &&
          generation === observedGeneration,
      };
    });
  const missing = targets.filter((name) => !members.some(({ cluster }) => cluster === name));
  return rulesFor(object).aggregate?.(object, [
    ...members,
    ...missing.map((cluster) => ({ cluster, status: {}, isCurrent: false })),
  ]);
}

/** Aggregates an object's status from all clusters into its binding and the resource template. */
export function startStatusController(context: FederationContext): Reconciler {
  const { client, clock, informers, templates } = context;
  const bindings = bindingCaches(informers);
  const works = informers.informer(Works, { indexers: BY_BINDING });

  const controller = new Reconciler(context, {
    name: "status-controller",
    workers: 4,
    reads: [...bindings.informers, works],
    reconcile: async (key) => {
      const binding = bindings.byKey(key);
      if (!binding || binding.metadata.deletionTimestamp) return;
      const status = withAggregated(binding, works.lister.byIndex("binding", key), clock.now());
      if (!jsonEqual(binding.status, status)) {
        await client.updateStatus(bindingType(binding.metadata.namespace), { ...binding, status });
      }

      const object = await templates.findByBinding(binding);
      const desired = object && templateStatus(object, binding, status.aggregatedStatus ?? []);
      if (!object || !desired || jsonEqual(object["status"] ?? {}, desired)) return;
      const type = await templates.findType(binding.spec.resource);
      if (type) {
        await client.updateStatus(type, { ...object, status: desired }).catch(ignoreNotFound);
      }
    },
  });

  for (const informer of bindings.informers) controller.watch(informer, selfKey);
  controller.watch(works, getBindingKey, {
    changed: (work, old) => !jsonEqual(work.status, old.status),
  });
  return controller;
}
