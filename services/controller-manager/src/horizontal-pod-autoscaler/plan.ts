import type { HorizontalPodAutoscaler, KubeObject, ResourceType } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { type Note, normal } from "../shared/notes.ts";
import type { Scale } from "../shared/scales.ts";
import type { MetricStatus } from "./measure.ts";
import { type History, remember, settlePace } from "./pace.ts";
import { judgeReadings, type Readings } from "./readings.ts";
import { type Status, StatusDraft } from "./status-draft.ts";

export interface Target {
  type: ResourceType<KubeObject>;
  scale: Scale;
}

export interface AutoscalerView {
  autoscaler: HorizontalPodAutoscaler;
  target: Target | { failure: string };
  /** Undefined if the target's size decides without them. */
  readings?: Readings;
  /** Undefined if this manager sees the autoscaler for the first time. */
  history: History | undefined;
  /** Value of --horizontal-pod-autoscaler-downscale-stabilization. */
  downWindow_ms: number;
  now_ms: number;
}

export interface Resize {
  target: Target;
  replicas: number;
  reason: string;
  statuses: MetricStatus[];
}

export interface AutoscalerPlan {
  status: Status;
  notes: Note[];
  /** Undefined as long as the target has never been read. */
  history: History | undefined;
  /** The change of the target's size, if one is needed. `planResized` adds its result to the plan. */
  resize?: Resize;
}

export const sizeOf = ({ scale }: Target): number => scale.spec.replicas ?? 0;

/** Decides by the target's size alone, if that is possible. An autoscaler leaves size 0 alone, and brings others into its range. */
export function planBySize(
  { spec }: HorizontalPodAutoscaler,
  current: number,
): { kind: "disabled" } | { kind: "resize"; replicas: number; reason: string } | undefined {
  const { minReplicas: min = 1, maxReplicas: max } = spec;
  if (current === 0 && min !== 0) return { kind: "disabled" };
  if (current > max) return { kind: "resize", replicas: max, reason: "Current number of replicas above Spec.MaxReplicas" };
  if (current < min) return { kind: "resize", replicas: min, reason: "Current number of replicas below Spec.MinReplicas" };
  return undefined;
}

/** Plans one reconciliation of an autoscaler. The conditions and events have upstream's text. */
export function planAutoscaler(view: AutoscalerView): AutoscalerPlan {
  const { autoscaler, target, readings, now_ms } = view;
  const draft = new StatusDraft(autoscaler.status, now_ms);
  if ("failure" in target) {
    const message = `the HPA controller was unable to get the target's current scale: ${target.failure}`;
    draft.warn("FailedGetScale", target.failure);
    draft.say("AbleToScale", false, { reason: "FailedGetScale", message });
    return planOf(draft, view.history);
  }
  const message = "the HPA controller was able to get the target's current scale";
  draft.say("AbleToScale", true, { reason: "SucceededGetScale", message });
  const current = sizeOf(target);
  const history = view.history ?? { proposals: [{ at_ms: now_ms, replicas: current }], added: [], removed: [] };
  const bySize = planBySize(autoscaler, current);
  if (bySize?.kind === "disabled") {
    const why = "scaling is disabled since the replica count of the target is zero";
    draft.say("ScalingActive", false, { reason: "ScalingDisabled", message: why });
    draft.count(current, 0, []);
    return planOf(draft, history);
  }
  if (bySize) return planOf(draft, history, { target, replicas: bySize.replicas, reason: bySize.reason, statuses: [] });
  const most = judgeReadings(draft, readings!, current);
  if (!most) return planOf(draft, history);
  const { downWindow_ms } = view;
  const { minReplicas: min = 1, maxReplicas: max, behavior } = autoscaler.spec;
  const { replicas: proposed, name, statuses } = most;
  const { replicas, able, limited } = settlePace({ current, proposed, min, max, behavior, downWindow_ms, now_ms }, history);
  const next = { ...history, proposals: remember(history.proposals, proposed, now_ms) };
  draft.say("AbleToScale", true, able);
  draft.say("ScalingLimited", limited.status === "True", limited);
  if (replicas !== current) {
    const reason = proposed > current ? `${name} above target` : "All metrics below target";
    return planOf(draft, next, { target, replicas, reason, statuses });
  }
  draft.count(current, current, statuses);
  return planOf(draft, next);
}

const planOf = ({ status, notes }: StatusDraft, history: History | undefined, resize?: Resize): AutoscalerPlan => ({
  status,
  notes,
  history,
  ...(resize ? { resize } : {}),
});

/** Adds the result of a resize to the plan that asked for it. @param failure undefined if the target has its new size */
export function planResized(
  { status, notes, history }: AutoscalerPlan,
  resize: Resize,
  failure: string | undefined,
  now_ms: number,
): AutoscalerPlan {
  const { target, replicas, reason, statuses } = resize;
  const current = sizeOf(target);
  const draft = new StatusDraft(status, now_ms);
  if (failure !== undefined) {
    const message = `the HPA controller was unable to update the target scale: ${failure}`;
    draft.warn("FailedRescale", `New size: ${replicas}; reason: ${reason}; error: ${failure}`);
    draft.say("AbleToScale", false, { reason: "FailedUpdateScale", message });
    draft.count(current, undefined, statuses);
    return { status: draft.status, notes: [...notes, ...draft.notes], history };
  }
  const message = `the HPA controller was able to update the target scale to ${replicas}`;
  draft.say("AbleToScale", true, { reason: "SucceededRescale", message });
  draft.count(current, replicas, statuses);
  const [way, change] = replicas > current ? (["added", replicas - current] as const) : (["removed", current - replicas] as const);
  return {
    status: { ...draft.status, lastScaleTime: rfc3339(now_ms) },
    notes: [...notes, normal("SuccessfulRescale", `New size: ${replicas}; reason: ${reason}`)],
    history: { ...history!, [way]: remember(history![way], change, now_ms) },
  };
}
