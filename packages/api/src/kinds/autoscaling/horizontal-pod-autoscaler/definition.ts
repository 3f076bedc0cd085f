import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
} from "../../../define.ts";
import { UNSET } from "../../cells.ts";
import { type HorizontalPodAutoscaler, HorizontalPodAutoscalers } from "../types.ts";
import { defaultAutoscaler } from "./defaults.ts";
import { formatMetrics } from "./metric-cells.ts";
import { validateAutoscaler, validateAutoscalerStatus } from "./validation.ts";

/**
 * HorizontalPodAutoscalers in autoscaling/v2, which is also the version in which they are stored.
 */
export const horizontalPodAutoscalers = defineResource<HorizontalPodAutoscaler>(
  HorizontalPodAutoscalers,
  {
    shortNames: ["hpa"],
    categories: ["all"],
    subresources: [
      statusSubresource<HorizontalPodAutoscaler>("HorizontalPodAutoscaler", {
        validateUpdate: validateAutoscalerStatus,
      }),
    ],
    table: [
      nameColumn(),
      column(
        "Reference",
        ({ spec }) => `${spec?.scaleTargetRef?.kind ?? ""}/${spec?.scaleTargetRef?.name ?? ""}`,
      ),
      column("Targets", ({ spec, status }) =>
        formatMetrics(spec?.metrics ?? [], status?.currentMetrics ?? []),
      ),
      column("MinPods", ({ spec }) =>
        spec?.minReplicas === undefined ? UNSET : String(spec.minReplicas),
      ),
      column("MaxPods", ({ spec }) => spec?.maxReplicas ?? 0),
      column("Replicas", ({ status }) => status?.currentReplicas ?? 0),
      ageColumn(),
    ],
    defaults: defaultAutoscaler,
    strategy: {
      prepareForCreate(autoscaler) {
        autoscaler.status = { desiredReplicas: 0 };
      },
      validateCreate: (autoscaler, errors) => validateAutoscaler(autoscaler, undefined, errors),
      validateUpdate: validateAutoscaler,
    },
  },
);
