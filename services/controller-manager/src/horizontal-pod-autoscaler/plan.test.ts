import assert from "node:assert/strict";
import { test } from "node:test";
import {
  Deployments,
  type HorizontalPodAutoscaler,
  type KubeObject,
  type ResourceType,
} from "@flotilla/api";
import { MetricError, type MetricResult, type MetricStatus } from "./measure.ts";
import { type AutoscalerView, planAutoscaler, planResized } from "./plan.ts";
import type { Readings } from "./readings.ts";

const NOW_MS = Date.parse("2026-01-01T00:00:00Z");
const autoscaler: HorizontalPodAutoscaler = {
  metadata: { name: "web", namespace: "shop" },
  spec: { scaleTargetRef: { kind: "Deployment", name: "web" }, minReplicas: 2, maxReplicas: 10 },
};
const scale = (replicas: number) => ({ metadata: {}, spec: { replicas }, status: { replicas } });
const status: MetricStatus = { type: "Resource" };
const cpu = (replicas: number): MetricResult => ({ replicas, name: "cpu", status });
const broken = new MetricError(
  "FailedGetPodsMetric",
  "no hits",
  "failed to get pods metric value: no hits",
);
const measured = (...metrics: (MetricResult | MetricError)[]): Readings => ({
  kind: "measured",
  metrics,
});
const view = (current: number, readings?: Readings): AutoscalerView => ({
  autoscaler,
  target: { type: Deployments as ResourceType<KubeObject>, scale: scale(current) },
  ...(readings ? { readings } : {}),
  history: undefined,
  downWindowMs: 0,
  nowMs: NOW_MS,
});

const cases: [
  name: string,
  view: AutoscalerView,
  resize: string | undefined,
  conditions: string,
  events: string,
][] = [
  [
    "a target that can't be read",
    { ...view(0), target: { failure: "gone" } },
    undefined,
    "AbleToScale=False FailedGetScale",
    "FailedGetScale",
  ],
  [
    "size 0 disables the autoscaler",
    view(0),
    undefined,
    "AbleToScale=True SucceededGetScale, ScalingActive=False ScalingDisabled",
    "",
  ],
  [
    "a size below the range",
    view(1),
    "2: Current number of replicas below Spec.MinReplicas",
    "AbleToScale=True SucceededGetScale",
    "",
  ],
  [
    "a size above the range",
    view(11),
    "10: Current number of replicas above Spec.MaxReplicas",
    "AbleToScale=True SucceededGetScale",
    "",
  ],
  [
    "a target without a selector",
    view(3, { kind: "no-selector" }),
    undefined,
    "AbleToScale=True SucceededGetScale, ScalingActive=False InvalidSelector",
    "SelectorRequired FailedComputeMetricsReplicas",
  ],
  [
    "pods of several autoscalers",
    view(3, { kind: "ambiguous", selector: "app=web", autoscalers: ["shop/web", "shop/rival"] }),
    undefined,
    "AbleToScale=True SucceededGetScale, ScalingActive=False AmbiguousSelector",
    "AmbiguousSelector FailedComputeMetricsReplicas",
  ],
  [
    "a size that fits",
    view(3, measured(cpu(3))),
    undefined,
    "AbleToScale=True ReadyForNewScale, ScalingActive=True ValidMetricFound, ScalingLimited=False DesiredWithinRange",
    "",
  ],
  [
    "the metric that needs most replicas decides",
    view(3, measured(cpu(2), { ...cpu(5), name: "queue" }, cpu(4))),
    "5: queue above target",
    "AbleToScale=True ReadyForNewScale, ScalingActive=True ValidMetricFound, ScalingLimited=False DesiredWithinRange",
    "",
  ],
  [
    "with a broken metric, the others may scale up",
    view(3, measured(broken, cpu(5))),
    "5: cpu above target",
    "AbleToScale=True ReadyForNewScale, ScalingActive=True ValidMetricFound, ScalingLimited=False DesiredWithinRange",
    "FailedGetPodsMetric",
  ],
  [
    "with a broken metric, the others may not scale down",
    view(3, measured(broken, cpu(2))),
    undefined,
    "AbleToScale=True SucceededGetScale, ScalingActive=False FailedGetPodsMetric",
    "FailedGetPodsMetric FailedComputeMetricsReplicas",
  ],
];

for (const [name, given, resize, conditions, events] of cases) {
  test(name, () => {
    const plan = planAutoscaler(given);
    assert.equal(plan.resize && `${plan.resize.replicas}: ${plan.resize.reason}`, resize);
    const shown = (plan.status.conditions ?? []).map(
      (one) => `${one.type}=${one.status} ${one.reason}`,
    );
    assert.equal(shown.join(", "), conditions);
    assert.equal(plan.events.map(({ reason }) => reason).join(" "), events);
  });
}

test("the result of a resize is in the status and in the history", () => {
  const plan = planAutoscaler(view(3, measured(cpu(5))));
  const done = planResized(plan, plan.resize!, undefined, NOW_MS);
  const { currentReplicas, desiredReplicas, currentMetrics, lastScaleTime } = done.status;
  assert.deepEqual(
    [currentReplicas, desiredReplicas, currentMetrics, lastScaleTime],
    [3, 5, [status], "2026-01-01T00:00:00Z"],
  );
  assert.deepEqual(done.history!.added, [{ atMs: NOW_MS, replicas: 2 }]);
  assert.deepEqual(done.events, [
    {
      type: "Normal",
      reason: "SuccessfulRescale",
      message: "New size: 5; reason: cpu above target",
    },
  ]);

  const failed = planResized(plan, plan.resize!, "forbidden", NOW_MS);
  assert.deepEqual(
    [failed.status.desiredReplicas, failed.status.lastScaleTime, failed.history!.added],
    [undefined, undefined, []],
  );
  assert.equal(
    failed.events[0]!.message,
    "New size: 5; reason: cpu above target; error: forbidden",
  );
});
