import type { HorizontalPodAutoscaler } from "@flotilla/api";

type Behavior = NonNullable<NonNullable<HorizontalPodAutoscaler["spec"]>["behavior"]>;
type Rules = NonNullable<Behavior["scaleUp"]>;

interface TimestampedReplicas {
  atMs: number;
  replicas: number;
}

/** An autoscaler's past recommendations and scale events. */
export interface History {
  proposals: TimestampedReplicas[];
  added: TimestampedReplicas[];
  removed: TimestampedReplicas[];
}

export interface ConditionReason {
  reason: string;
  message: string;
}

export interface NormalizedReplicas {
  replicas: number;
  able: ConditionReason;
  limited: ConditionReason & { status: "True" | "False" };
}

/**
 * The replica count that one step may always reach if the HPA has no behavior. A step may double
 * the count instead, if that is more.
 */
const MIN_GROWTH = 4;
/** The longest stabilization window and the longest policy period that validation allows. */
const HISTORY_MS = 3_600_000;
const IN_RANGE: ConditionReason = {
  reason: "DesiredWithinRange",
  message: "the desired count is within the acceptable range",
};
const TOO_MANY: ConditionReason = {
  reason: "TooManyReplicas",
  message: "the desired replica count is more than the maximum replica count",
};
const TOO_FEW: ConditionReason = {
  reason: "TooFewReplicas",
  message: "the desired replica count is less than the minimum replica count",
};
const UP_LIMIT: ConditionReason = {
  reason: "ScaleUpLimit",
  message: "the desired replica count is increasing faster than the maximum scale rate",
};
const DOWN_LIMIT: ConditionReason = {
  reason: "ScaleDownLimit",
  message: "the desired replica count is decreasing faster than the maximum scale rate",
};
const READY_FOR_NEW_SCALE: ConditionReason = {
  reason: "ReadyForNewScale",
  message: "recommended size matches current size",
};
const SCALE_UP_STABILIZED: ConditionReason = {
  reason: "ScaleUpStabilized",
  message:
    "recent recommendations were lower than current one, applying the lowest recent recommendation",
};
const SCALE_DOWN_STABILIZED: ConditionReason = {
  reason: "ScaleDownStabilized",
  message:
    "recent recommendations were higher than current one, applying the highest recent recommendation",
};

export interface NormalizationInput {
  current: number;
  /** The replica count that the metrics need now. */
  proposed: number;
  min: number;
  max: number;
  behavior: Behavior | undefined;
  /** Value of --horizontal-pod-autoscaler-downscale-stabilization. */
  downWindowMs: number;
  nowMs: number;
}

/**
 * Computes the next replica count (upstream's normalizeDesiredReplicas). Earlier recommendations
 * stabilize it, the behavior's policies limit how fast it changes, and it stays between min and
 * max.
 */
export function normalizeDesiredReplicas(
  input: NormalizationInput,
  history: History,
): NormalizedReplicas {
  const { proposed, behavior } = input;
  const stabilized = stabilizeRecommendation(input, history);
  const able =
    stabilized === proposed
      ? READY_FOR_NEW_SCALE
      : behavior && proposed >= input.current
        ? SCALE_UP_STABILIZED
        : SCALE_DOWN_STABILIZED;
  const { replicas, ...why } = behavior
    ? withPolicies(input, behavior, stabilized, history)
    : withoutPolicies(input, stabilized);
  return {
    replicas,
    able,
    limited: { status: replicas === stabilized ? "False" : "True", ...why },
  };
}

/** Adds an entry and removes those that are too old for any window. */
export function appendToHistory(
  entries: TimestampedReplicas[],
  replicas: number,
  nowMs: number,
): TimestampedReplicas[] {
  return [...entries.filter(({ atMs }) => atMs > nowMs - HISTORY_MS), { atMs: nowMs, replicas }];
}

function stabilizeRecommendation(
  { current, proposed, behavior, downWindowMs, nowMs }: NormalizationInput,
  { proposals }: History,
): number {
  const since = (windowMs: number) =>
    proposals.filter(({ atMs }) => atMs > nowMs - windowMs).map(({ replicas }) => replicas);
  const windowMs = (rules: Rules | undefined, fallbackMs: number) =>
    rules?.stabilizationWindowSeconds === undefined
      ? fallbackMs
      : rules.stabilizationWindowSeconds * 1000;
  const highest = Math.max(proposed, ...since(windowMs(behavior?.scaleDown, downWindowMs)));
  if (!behavior) return highest;
  const lowest = Math.min(proposed, ...since(windowMs(behavior.scaleUp, 0)));
  // The count only grows as far as all recent recommendations agree, and the same holds when it
  // shrinks.
  return Math.min(Math.max(current, lowest), highest);
}

type Limited = ConditionReason & { replicas: number };

function withoutPolicies({ current, min, max }: NormalizationInput, stabilized: number): Limited {
  const growth = Math.max(2 * current, MIN_GROWTH);
  if (stabilized < min) return { replicas: min, ...TOO_FEW };
  if (stabilized > Math.min(max, growth)) {
    return { replicas: Math.min(max, growth), ...(max > growth ? UP_LIMIT : TOO_MANY) };
  }
  return { replicas: stabilized, ...IN_RANGE };
}

function withPolicies(
  { current, min, max, nowMs }: NormalizationInput,
  behavior: Behavior,
  stabilized: number,
  history: History,
): Limited {
  if (stabilized > current) {
    const limit = Math.max(current, scaleLimit("up", current, behavior.scaleUp, history, nowMs));
    if (stabilized > Math.min(max, limit)) {
      return { replicas: Math.min(max, limit), ...(max > limit ? UP_LIMIT : TOO_MANY) };
    }
  } else if (stabilized < current) {
    const limit = Math.min(
      current,
      scaleLimit("down", current, behavior.scaleDown, history, nowMs),
    );
    if (stabilized < Math.max(min, limit)) {
      return { replicas: Math.max(min, limit), ...(min < limit ? DOWN_LIMIT : TOO_FEW) };
    }
  }
  return { replicas: stabilized, ...IN_RANGE };
}

/**
 * Returns the furthest replica count that the policies allow now. Each policy counts from the
 * replicas at the start of its period.
 */
function scaleLimit(
  direction: "up" | "down",
  current: number,
  rules: Rules | undefined,
  { added, removed }: History,
  nowMs: number,
): number {
  if (rules?.selectPolicy === "Disabled") return current;
  const within = (entries: TimestampedReplicas[], seconds: number) =>
    entries
      .filter(({ atMs }) => atMs > nowMs - seconds * 1000)
      .reduce((sum, { replicas }) => sum + replicas, 0);
  const sign = direction === "up" ? 1 : -1;
  const limits = (rules?.policies ?? []).map(({ type, value, periodSeconds }) => {
    const start = current - within(added, periodSeconds) + within(removed, periodSeconds);
    if (type === "Pods") return start + sign * value;
    const scaled = start * (1 + (sign * value) / 100);
    return direction === "up" ? Math.ceil(scaled) : Math.trunc(scaled);
  });
  // The policy that allows the largest change has the highest limit when scaling up, but the lowest
  // when scaling down.
  const wantsLargestChange = rules?.selectPolicy !== "Min";
  const highest = direction === "down" ? !wantsLargestChange : wantsLargestChange;
  return highest ? Math.max(...limits) : Math.min(...limits);
}
