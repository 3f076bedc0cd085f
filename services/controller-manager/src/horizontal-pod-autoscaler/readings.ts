import { type Answer, MetricError, type MetricStatus } from "./measure.ts";
import type { StatusDraft } from "./status-draft.ts";

/** What the metrics say, each in its place, or why they can't be asked. */
export type Readings =
  | { kind: "measured"; metrics: (Answer | MetricError)[] }
  | { kind: "no-selector" }
  | { kind: "invalid-selector"; problem: string }
  /** Several autoscalers select the same pods. */
  | { kind: "ambiguous"; selector: string; autoscalers: string[] };

/** The answer of the metric that needs most replicas, and the statuses of all metrics. */
export type Most = Answer & { statuses: MetricStatus[] };

/**
 * Returns the answer that decides about the size. If some metrics can't be read, the others may only scale up. Returns undefined if
 * the size has to stay as it is. The draft then says why.
 */
export function judgeReadings(draft: StatusDraft, readings: Readings, current: number): Most | undefined {
  const stay = (message: string, statuses: MetricStatus[] = []) => {
    draft.count(current, undefined, statuses);
    draft.warn("FailedComputeMetricsReplicas", message);
    return undefined;
  };
  switch (readings.kind) {
    case "no-selector":
      draft.warn("SelectorRequired", "selector is required");
      draft.say("ScalingActive", false, { reason: "InvalidSelector", message: "the HPA target's scale is missing a selector" });
      return stay("selector is required");
    case "invalid-selector": {
      const message = `couldn't convert selector into a corresponding internal selector object: ${readings.problem}`;
      draft.warn("InvalidSelector", message);
      draft.say("ScalingActive", false, { reason: "InvalidSelector", message });
      return stay(message);
    }
    case "ambiguous": {
      const names = readings.autoscalers.map((key) => `{${key.replace("/", " ")}}`).join(" ");
      const message = `pods by selector ${readings.selector} are controlled by multiple HPAs: [${names}]`;
      draft.warn("AmbiguousSelector", message);
      draft.say("ScalingActive", false, { reason: "AmbiguousSelector", message });
      return stay(message);
    }
    case "measured":
      return judgeMetrics(draft, readings.metrics, current, stay);
  }
}

function judgeMetrics(
  draft: StatusDraft,
  metrics: (Answer | MetricError)[],
  current: number,
  stay: (message: string, statuses: MetricStatus[]) => undefined,
): Most | undefined {
  const failures = metrics.filter((each) => each instanceof MetricError);
  for (const { reason, message } of failures) draft.warn(reason, message);
  // kubectl finds a metric's status by its position in the list.
  const statuses = metrics.map((each) => (each instanceof MetricError ? ({ type: "" } as MetricStatus) : each.status));
  const most = highest(metrics.filter((each): each is Answer => !(each instanceof MetricError)));
  const [first] = failures;
  if (!most || (first && most.replicas < current)) {
    const { reason, message, summary } = first!;
    draft.say("ScalingActive", false, { reason, message: `the HPA was unable to compute the replica count: ${message}` });
    return stay(`invalid metrics (${failures.length} invalid out of ${metrics.length}), first error is: ${summary}`, statuses);
  }
  const message = `the HPA was able to successfully calculate a replica count from ${most.name}`;
  draft.say("ScalingActive", true, { reason: "ValidMetricFound", message });
  return { ...most, statuses };
}

const highest = (answers: Answer[]): Answer | undefined =>
  answers.reduce<Answer | undefined>((best, answer) => (!best || answer.replicas > best.replicas ? answer : best), undefined);
