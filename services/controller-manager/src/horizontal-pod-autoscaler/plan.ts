import type { HorizontalPodAutoscaler, KubeObject, ResourceType } from "@flotilla/api";
import { assert, rfc3339 } from "@flotilla/base";
import { normal, type PendingEvent } from "../shared/events.ts";
import type { Scale } from "../shared/scales.ts";
import type { MetricStatus } from "./measure.ts";
import { appendToHistory, type History, normalizeDesiredReplicas } from "./normalize.ts";
import { computeReplicasForMetrics, type Readings } from "./readings.ts";
import { type Status, StatusBuilder } from "./status-builder.ts";

export interface Target {
  type: ResourceType<KubeObject>;
  scale: Scale;
}

export interface AutoscalerView {
  autoscaler: HorizontalPodAutoscaler;
  target: Target | { failure: string };
  /**
   * The readings of the metrics. Undefined if the target's replica count decides without metrics.
   */
  readings?: Readings;
  /** The autoscaler's history. Undefined if this manager sees the autoscaler for the first time. */
  history: History | undefined;
  /** Value of --horizontal-pod-autoscaler-downscale-stabilization. */
  downWindowMs: number;
  nowMs: number;
}

export interface Resize {
  target: Target;
  replicas: number;
  reason: string;
  statuses: MetricStatus[];
}

export interface AutoscalerPlan {
  status: Status;
  events: PendingEvent[];
  /** The autoscaler's updated history. Undefined as long as the target has never been read. */
  history: History | undefined;
  /** The rescale of the target, if one is needed. `planResized` adds its result to the plan. */
  resize?: Resize;
}

export const getSize = ({ scale }: Target): number => scale.spec.replicas ?? 0;

/**
 * Decides by the target's replica count alone, if possible: 0 disables autoscaling, and a count
 * outside the min/max range is clamped.
 */
export function planByReplicaCount(
  { spec }: HorizontalPodAutoscaler,
  current: number,
): { kind: "disabled" } | { kind: "resize"; replicas: number; reason: string } | undefined {
  const { minReplicas: min = 1, maxReplicas: max } = spec;
  if (current === 0 && min !== 0) return { kind: "disabled" };
  if (current > max) {
    return {
      kind: "resize",
      replicas: max,
      reason: "Current number of replicas above Spec.MaxReplicas",
    };
  }
  if (current < min) {
    return {
      kind: "resize",
      replicas: min,
      reason: "Current number of replicas below Spec.MinReplicas",
    };
  }
  return undefined;
}

/** Plans one reconciliation of an autoscaler. The conditions and events have upstream's text. */
export function planAutoscaler(view: AutoscalerView): AutoscalerPlan {
  const { autoscaler, target, readings, nowMs } = view;
  const draft = new StatusBuilder(autoscaler.status, nowMs);
  if ("failure" in target) {
    const message = `the HPA controller was unable to get the target's current scale: ${target.failure}`;
    draft.warn("FailedGetScale", target.failure);
    draft.setCondition("AbleToScale", false, { reason: "FailedGetScale", message });
    return buildPlan(draft, view.history);
  }

  const message = "the HPA controller was able to get the target's current scale";
  draft.setCondition("AbleToScale", true, { reason: "SucceededGetScale", message });

  const current = getSize(target);
  const history = view.history ?? {
    proposals: [{ atMs: nowMs, replicas: current }],
    added: [],
    removed: [],
  };

  const bySize = planByReplicaCount(autoscaler, current);
  if (bySize?.kind === "disabled") {
    const why = "scaling is disabled since the replica count of the target is zero";
    draft.setCondition("ScalingActive", false, { reason: "ScalingDisabled", message: why });
    draft.setReplicas(current, 0, []);
    return buildPlan(draft, history);
  }
  if (bySize) {
    return buildPlan(draft, history, {
      target,
      replicas: bySize.replicas,
      reason: bySize.reason,
      statuses: [],
    });
  }

  assert(readings, "metrics are read unless the replica count alone decides");
  const recommendation = computeReplicasForMetrics(draft, readings, current);
  if (!recommendation) return buildPlan(draft, history);

  const { downWindowMs } = view;
  const { minReplicas: min = 1, maxReplicas: max, behavior } = autoscaler.spec;
  const { replicas: proposed, name, statuses } = recommendation;
  const { replicas, able, limited } = normalizeDesiredReplicas(
    { current, proposed, min, max, behavior, downWindowMs, nowMs },
    history,
  );
  const next = { ...history, proposals: appendToHistory(history.proposals, proposed, nowMs) };

  draft.setCondition("AbleToScale", true, able);
  draft.setCondition("ScalingLimited", limited.status === "True", limited);

  if (replicas !== current) {
    const reason = proposed > current ? `${name} above target` : "All metrics below target";
    return buildPlan(draft, next, { target, replicas, reason, statuses });
  }
  draft.setReplicas(current, current, statuses);
  return buildPlan(draft, next);
}

const buildPlan = (
  { status, events }: StatusBuilder,
  history: History | undefined,
  resize?: Resize,
): AutoscalerPlan => ({
  status,
  events,
  history,
  ...(resize ? { resize } : {}),
});

/**
 * Adds the result of a rescale to the plan that requested it.
 * @param failure undefined if the rescale succeeded
 */
export function planResized(
  { status, events, history }: AutoscalerPlan,
  resize: Resize,
  failure: string | undefined,
  nowMs: number,
): AutoscalerPlan {
  const { target, replicas, reason, statuses } = resize;
  const current = getSize(target);
  const draft = new StatusBuilder(status, nowMs);

  if (failure !== undefined) {
    const message = `the HPA controller was unable to update the target scale: ${failure}`;
    draft.warn("FailedRescale", `New size: ${replicas}; reason: ${reason}; error: ${failure}`);
    draft.setCondition("AbleToScale", false, { reason: "FailedUpdateScale", message });
    draft.setReplicas(current, undefined, statuses);
    return { status: draft.status, events: [...events, ...draft.events], history };
  }

  const message = `the HPA controller was able to update the target scale to ${replicas}`;
  draft.setCondition("AbleToScale", true, { reason: "SucceededRescale", message });
  draft.setReplicas(current, replicas, statuses);

  const [direction, change] =
    replicas > current
      ? (["added", replicas - current] as const)
      : (["removed", current - replicas] as const);
  return {
    status: { ...draft.status, lastScaleTime: rfc3339(nowMs) },
    events: [...events, normal("SuccessfulRescale", `New size: ${replicas}; reason: ${reason}`)],
    history: history && {
      ...history,
      [direction]: appendToHistory(history[direction], change, nowMs),
    },
  };
}
