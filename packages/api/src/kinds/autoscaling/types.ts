import type * as k8s from "@kubernetes/client-node";
import { resourceType, virtualType } from "../../resource-type.ts";
import type { Namespaced, Obj, WithSpec } from "../../types.ts";

export type HorizontalPodAutoscaler = Namespaced<WithSpec<Obj<k8s.V2HorizontalPodAutoscaler>>>;
export const HorizontalPodAutoscalers = resourceType<HorizontalPodAutoscaler>(
  "autoscaling",
  "v2",
  "horizontalpodautoscalers",
  "HorizontalPodAutoscaler",
);

export type HorizontalPodAutoscalerV1 = Obj<k8s.V1HorizontalPodAutoscaler>;
export const HorizontalPodAutoscalersV1 = virtualType<HorizontalPodAutoscalerV1>(
  "autoscaling",
  "v1",
  "horizontalpodautoscalers",
  "HorizontalPodAutoscaler",
);
