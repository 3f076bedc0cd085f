import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Obj } from "../../types.ts";

export type RuntimeClass = Obj<k8s.V1RuntimeClass>;
export const RuntimeClasses = resourceType<RuntimeClass>(
  "node.k8s.io",
  "v1",
  "runtimeclasses",
  "RuntimeClass",
  { namespaced: false },
);
