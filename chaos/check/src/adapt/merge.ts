// Combines what several drafts need from the same cluster.
import { quantityValue } from "@flotilla/api";
import { isSameObject } from "../copies/relocate.ts";
import type { ClusterPlan, Draft } from "./draft.ts";

/** Extends the plan of a cluster by what another has. */
function extendCluster(plan: ClusterPlan, other: ClusterPlan): void {
  for (const [i, labels] of other.workers.entries()) {
    plan.workers[i] = { ...labels, ...plan.workers[i] };
  }
  for (const [resource, quantity] of Object.entries(other.capacity)) {
    const own = plan.capacity[resource];
    const isLarger = own === undefined || quantityValue(quantity) > quantityValue(own);
    if (isLarger) plan.capacity[resource] = quantity;
  }
  if (other.cloudZones) plan.cloudZones ??= other.cloudZones;
}

/** Adds what another draft needs and lacks to that of the application's installation. */
export function merge(installed: Draft, other: Draft): void {
  extendCluster(installed.cluster, other.cluster);
  for (const object of other.prerequisites) {
    const isKnown = installed.prerequisites.some((each) => isSameObject(object, each));
    if (!isKnown) installed.prerequisites.push(object);
  }
  for (const { subjects, ...change } of other.substitutions) {
    for (const subject of subjects) installed.report(change, subject);
  }
  for (const field of ["variables", "secrets", "configMaps", "images"] as const) {
    Object.assign(installed.missing[field], {
      ...other.missing[field],
      ...installed.missing[field],
    });
  }
}
