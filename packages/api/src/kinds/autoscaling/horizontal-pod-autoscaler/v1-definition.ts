import { dropAnnotations } from "../../../meta/annotations.ts";
import {
  type HorizontalPodAutoscaler,
  HorizontalPodAutoscalersV1,
  type HorizontalPodAutoscalerV1,
} from "../types.ts";
import { ANNOTATIONS, UNUSED_ANNOTATIONS } from "./annotations.ts";
/**
 * autoscaling/v1 shows the same stored objects as v2. It has a field for the CPU target, and
 * annotations for everything else.
 */

import { defineResource, statusSubresource } from "../../../define.ts";
import type { KubeObject } from "../../../types.ts";
import { CPU_UTILIZATION_PERCENT, defaultAutoscaler } from "./defaults.ts";
import { horizontalPodAutoscalers } from "./definition.ts";
import { fromV2, toV2 } from "./v1-conversion.ts";
import { validateAutoscaler, validateAutoscalerStatus } from "./validation.ts";

const v2 = (autoscaler: HorizontalPodAutoscalerV1): HorizontalPodAutoscaler => toV2(autoscaler);

const SPEC_ANNOTATIONS = [ANNOTATIONS.metrics, ANNOTATIONS.behavior];
const STATUS_ANNOTATIONS = [ANNOTATIONS.currentMetrics, ANNOTATIONS.conditions];

/**
 * Resets the annotations with these keys to their values in `old`. They hold parts of the spec or
 * of the status, which the request may not be allowed to change.
 */
function keepAnnotations(
  keys: readonly string[],
  { metadata }: HorizontalPodAutoscalerV1,
  old?: HorizontalPodAutoscalerV1,
): void {
  const userAnnotations = Object.entries(metadata.annotations ?? {}).filter(
    ([key]) => !keys.includes(key),
  );
  const kept = Object.entries(old?.metadata.annotations ?? {}).filter(([key]) =>
    keys.includes(key),
  );
  if (userAnnotations.length + kept.length > 0) {
    metadata.annotations = Object.fromEntries([...userAnnotations, ...kept]);
  } else {
    delete metadata.annotations;
  }
}

/**
 * Copies the current CPU utilization into an annotation. As in upstream, the field's manager also
 * owns that annotation.
 */
function annotateUtilization(autoscaler: HorizontalPodAutoscalerV1): void {
  const { metadata, status } = autoscaler;
  if (status?.currentCPUUtilizationPercentage === undefined) return;
  metadata.annotations = {
    ...fromV2(toV2({ ...autoscaler, metadata: {} })).metadata.annotations,
    ...metadata.annotations,
  };
}

export const horizontalPodAutoscalersV1 = defineResource(HorizontalPodAutoscalersV1, {
  shortNames: ["hpa"],
  categories: ["all"],
  storage: {
    group: "autoscaling",
    resource: "horizontalpodautoscalers",
    version: "v2",
    toStored(obj) {
      const stored = toV2(obj as HorizontalPodAutoscalerV1);
      // The behavior in an annotation gets its defaults only now, after it has been checked.
      defaultAutoscaler(stored);
      return stored as KubeObject;
    },
    fromStored: (obj) => fromV2(obj as HorizontalPodAutoscaler) as KubeObject,
  },
  subresources: [
    statusSubresource<HorizontalPodAutoscalerV1>("HorizontalPodAutoscaler", {
      prepareForUpdate: (autoscaler, old) => keepAnnotations(SPEC_ANNOTATIONS, autoscaler, old),
      validateUpdate: (autoscaler, old, errors) =>
        validateAutoscalerStatus(v2(autoscaler), v2(old), errors),
    }),
  ],
  table: horizontalPodAutoscalers.columns.map((column, index) => ({
    ...column,
    cell: (autoscaler, nowMs) => horizontalPodAutoscalers.row(v2(autoscaler), nowMs)[index]!,
  })),
  defaults(autoscaler) {
    dropAnnotations(autoscaler.metadata, UNUSED_ANNOTATIONS);
    annotateUtilization(autoscaler);
    const { spec } = autoscaler;
    if (!spec) return;
    spec.minReplicas ??= 1;
    if (!v2(autoscaler).spec?.metrics) {
      spec.targetCPUUtilizationPercentage = CPU_UTILIZATION_PERCENT;
    }
  },
  strategy: {
    prepareForCreate(autoscaler) {
      autoscaler.status = { currentReplicas: 0, desiredReplicas: 0 };
      keepAnnotations(STATUS_ANNOTATIONS, autoscaler);
    },
    prepareForUpdate: (autoscaler, old) => keepAnnotations(STATUS_ANNOTATIONS, autoscaler, old),
    validateCreate: (autoscaler, errors) => validateAutoscaler(v2(autoscaler), undefined, errors),
    validateUpdate: (autoscaler, old, errors) =>
      validateAutoscaler(v2(autoscaler), v2(old), errors),
  },
});
