import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Obj } from "../../types.ts";

export type FlowSchema = Obj<k8s.V1FlowSchema>;
export const FlowSchemas = resourceType<FlowSchema>(
  "flowcontrol.apiserver.k8s.io",
  "v1",
  "flowschemas",
  "FlowSchema",
  { namespaced: false },
);

export type PriorityLevelConfiguration = Obj<k8s.V1PriorityLevelConfiguration>;
export const PriorityLevelConfigurations = resourceType<PriorityLevelConfiguration>(
  "flowcontrol.apiserver.k8s.io",
  "v1",
  "prioritylevelconfigurations",
  "PriorityLevelConfiguration",
  { namespaced: false },
);
