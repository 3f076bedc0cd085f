import { assert } from "@flotilla/base";
import { MetricError, type MetricResult, type MetricStatus } from "./measure.ts";
import type { StatusBuilder } from "./status-builder.ts";

/** The result of each metric, in the order of the spec, or why metrics can't be fetched. */
export type Readings =
  | { kind: "measured"; metrics: (MetricResult | MetricError)[] }
  | { kind: "no-selector" }
  | { kind: "invalid-selector"; problem: string }
  /** Several autoscalers select the same pods. */
  | { kind: "ambiguous"; selector: string; autoscalers: string[] };

/** The result of the metric that needs the most replicas, and the statuses of all metrics. */
export type Recommendation = MetricResult & { statuses: MetricStatus[] };

/**
 * Returns the result that determines the replica count. If some metrics can't be read, the others
 * may only scale up. Returns undefined if the count must not change; the reason is then recorded in
 * the draft status.
 */
export function computeReplicasForMetrics(
  draft: StatusBuilder,
  readings: Readings,
  current: number,
): Recommendation | undefined {
  const keepReplicas = (message: string, statuses: MetricStatus[] = []) => {
    draft.setReplicas(current, undefined, statuses);
    draft.warn("FailedComputeMetricsReplicas", message);
    return undefined;
  };

  switch (readings.kind) {
    case "no-selector":
      draft.warn("SelectorRequired", "selector is required");
      draft.setCondition("ScalingActive", false, {
        reason: "InvalidSelector",
        message: "the HPA target's scale is missing a selector",
      });
      return keepReplicas("selector is required");
    case "invalid-selector": {
      const message = `couldn't convert selector into a corresponding internal selector object: ${readings.problem}`;
      draft.warn("InvalidSelector", message);
      draft.setCondition("ScalingActive", false, { reason: "InvalidSelector", message });
      return keepReplicas(message);
    }
    case "ambiguous": {
      const names = readings.autoscalers.map((key) => `{${key.replace("/", " ")}}`).join(" ");
      const message = `pods by selector ${readings.selector} are controlled by multiple HPAs: [${names}]`;
      draft.warn("AmbiguousSelector", message);
      draft.setCondition("ScalingActive", false, { reason: "AmbiguousSelector", message });
      return keepReplicas(message);
    }
    case "measured":
      return highestRecommendation(draft, readings.metrics, current, keepReplicas);
  }
}

function highestRecommendation(
  draft: StatusBuilder,
  metrics: (MetricResult | MetricError)[],
  current: number,
  keepReplicas: (message: string, statuses: MetricStatus[]) => undefined,
): Recommendation | undefined {
  const failures = metrics.filter((each) => each instanceof MetricError);
  for (const { reason, message } of failures) draft.warn(reason, message);

  // kubectl finds a metric's status by its position in the list.
  const statuses = metrics.map((each) =>
    each instanceof MetricError ? ({ type: "" } as MetricStatus) : each.status,
  );
  const recommendation = highest(
    metrics.filter((each): each is MetricResult => !(each instanceof MetricError)),
  );
  const [first] = failures;

  if (!recommendation || (first && recommendation.replicas < current)) {
    assert(first, "a metric without a result has failed");
    const { reason, message, summary } = first;
    draft.setCondition("ScalingActive", false, {
      reason,
      message: `the HPA was unable to compute the replica count: ${message}`,
    });
    return keepReplicas(
      `invalid metrics (${failures.length} invalid out of ${metrics.length}), first error is: ${summary}`,
      statuses,
    );
  }

  const message = `the HPA was able to successfully calculate a replica count from ${recommendation.name}`;
  draft.setCondition("ScalingActive", true, { reason: "ValidMetricFound", message });
  return { ...recommendation, statuses };
}

const highest = (results: MetricResult[]): MetricResult | undefined =>
  results.reduce<MetricResult | undefined>(
    (best, result) => (!best || result.replicas > best.replicas ? result : best),
    undefined,
  );
