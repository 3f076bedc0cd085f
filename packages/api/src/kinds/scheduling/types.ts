import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Obj } from "../../types.ts";

export type PriorityClass = Obj<k8s.V1PriorityClass>;
export const PriorityClasses = resourceType<PriorityClass>(
  "scheduling.k8s.io",
  "v1",
  "priorityclasses",
  "PriorityClass",
  { namespaced: false },
);
