import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Namespaced, Obj } from "../../types.ts";

export type PodDisruptionBudget = Namespaced<Obj<k8s.V1PodDisruptionBudget>>;
export const PodDisruptionBudgets = resourceType<PodDisruptionBudget>(
  "policy",
  "v1",
  "poddisruptionbudgets",
  "PodDisruptionBudget",
);
