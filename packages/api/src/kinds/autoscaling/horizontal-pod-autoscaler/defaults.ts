/** Defaults of autoscaling/v2 (upstream: pkg/apis/autoscaling/v2/defaults.go). */
import { dropAnnotations } from "../../../meta/annotations.ts";
import { hasSentEmpty } from "../../../schema/as-sent.ts";
import type { HorizontalPodAutoscaler } from "../types.ts";
import { ALL_ANNOTATIONS } from "./annotations.ts";

export type Behavior = NonNullable<NonNullable<HorizontalPodAutoscaler["spec"]>["behavior"]>;
type Rules = NonNullable<Behavior["scaleUp"]>;

export const CPU_UTILIZATION_PERCENT = 80;
const UP: Rules = {
  stabilizationWindowSeconds: 0,
  selectPolicy: "Max",
  policies: [
    { type: "Pods", value: 4, periodSeconds: 15 },
    { type: "Percent", value: 100, periodSeconds: 15 },
  ],
};
const DOWN: Rules = {
  selectPolicy: "Max",
  policies: [{ type: "Percent", value: 100, periodSeconds: 15 }],
};

export function defaultAutoscaler({ metadata, spec }: HorizontalPodAutoscaler): void {
  dropAnnotations(metadata, ALL_ANNOTATIONS);
  if (!spec) return;
  spec.minReplicas ??= 1;
  defaultMetrics(spec);
  if (!spec.behavior) return;
  spec.behavior.scaleUp = withDefaults(spec.behavior.scaleUp, UP);
  spec.behavior.scaleDown = withDefaults(spec.behavior.scaleDown, DOWN);
}

export function defaultMetrics(spec: NonNullable<HorizontalPodAutoscaler["spec"]>): void {
  if ((spec.metrics ?? []).length > 0) return;
  const target = { type: "Utilization", averageUtilization: CPU_UTILIZATION_PERCENT };
  spec.metrics = [{ type: "Resource", resource: { name: "cpu", target } }];
}

/**
 * Fills in the defaults of scaling rules. An empty list of policies gets no default, because it is
 * an error. The others are copied, so that autoscalers share no objects.
 */
function withDefaults(rules: Rules | undefined, { policies = [], ...defaults }: Rules): Rules {
  return {
    ...defaults,
    policies: hasSentEmpty(rules, "policies") ? [] : policies.map((policy) => ({ ...policy })),
    ...rules,
  };
}
