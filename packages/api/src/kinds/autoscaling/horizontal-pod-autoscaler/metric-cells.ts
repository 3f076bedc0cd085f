/**
 * Formats the current and target values of an autoscaler's metrics, such as "cpu: 10%/50%, memory:
 * 1Gi/2Gi + 1 more...".
 */
import { firstFew, NONE } from "../../cells.ts";
import type { HorizontalPodAutoscaler } from "../types.ts";
import type { MetricSpec } from "./validation.ts";

export type MetricStatus = NonNullable<
  NonNullable<HorizontalPodAutoscaler["status"]>["currentMetrics"]
>[number];
type Target = NonNullable<MetricSpec["resource"]>["target"];
type Current = NonNullable<MetricStatus["resource"]>["current"];

const UNKNOWN = "<unknown>";

export function formatMetrics(
  specs: readonly MetricSpec[],
  statuses: readonly MetricStatus[],
): string {
  const all = specs.map((spec, index) => formatMetric(spec, statuses[index]));
  return firstFew(all, 2, ", ") || NONE;
}

function formatMetric(spec: MetricSpec, status: MetricStatus | undefined): string {
  switch (spec.type) {
    case "External":
      return valueOrAverage(spec.external?.target, status?.external?.current);
    case "Object":
      return valueOrAverage(spec.object?.target, status?.object?.current);
    case "Pods":
      return `${format(status?.pods?.current, "averageValue")}/${spec.pods?.target.averageValue ?? ""}`;
    case "Resource":
      return `${spec.resource?.name}: ${usage(spec.resource?.target, status?.resource?.current)}`;
    case "ContainerResource":
      return `${spec.containerResource?.name}: ${usage(spec.containerResource?.target, status?.containerResource?.current)}`;
    default:
      return "<unknown type>";
  }
}

/**
 * Formats a metric's current value. Upstream distinguishes an unknown metric from one whose status
 * lacks the value.
 */
const format = (current: Current | undefined, name: "value" | "averageValue"): string =>
  current === undefined ? UNKNOWN : (current[name] ?? "<nil>");

function valueOrAverage(target: Target | undefined, current: Current | undefined): string {
  if (target?.averageValue !== undefined) {
    return `${current?.averageValue ?? UNKNOWN}/${target.averageValue} (avg)`;
  }
  return `${format(current, "value")}/${target?.value ?? "<nil>"}`;
}

function usage(target: Target | undefined, current: Current | undefined): string {
  if (target?.averageValue !== undefined) {
    return `${format(current, "averageValue")}/${target.averageValue}`;
  }
  const percent = (value: number | undefined, without: string): string =>
    value === undefined ? without : `${value}%`;
  return `${percent(current?.averageUtilization, UNKNOWN)}/${percent(target?.averageUtilization, "<auto>")}`;
}
