import type { HorizontalPodAutoscaler } from "@flotilla/api";

type Behavior = NonNullable<NonNullable<HorizontalPodAutoscaler["spec"]>["behavior"]>;
type Rules = NonNullable<Behavior["scaleUp"]>;

interface Dated {
  at_ms: number;
  replicas: number;
}

/** The sizes that an autoscaler's metrics needed in the past, and its past changes of the size. */
export interface History {
  proposals: Dated[];
  added: Dated[];
  removed: Dated[];
}

export interface Why {
  reason: string;
  message: string;
}

export interface Pace {
  replicas: number;
  able: Why;
  limited: Why & { status: "True" | "False" };
}

/** Without a behavior, one step may double the size or reach this size, whichever is more. */
const GROWTH_MIN = 4;
/** The longest stabilization window and the longest policy period that validation allows. */
const MEMORY_MS = 3_600_000;
const IN_RANGE: Why = { reason: "DesiredWithinRange", message: "the desired count is within the acceptable range" };
const TOO_MANY: Why = { reason: "TooManyReplicas", message: "the desired replica count is more than the maximum replica count" };
const TOO_FEW: Why = { reason: "TooFewReplicas", message: "the desired replica count is less than the minimum replica count" };
const UP_LIMIT: Why = { reason: "ScaleUpLimit", message: "the desired replica count is increasing faster than the maximum scale rate" };
const DOWN_LIMIT: Why = { reason: "ScaleDownLimit", message: "the desired replica count is decreasing faster than the maximum scale rate" };
const STEADY: Why = { reason: "ReadyForNewScale", message: "recommended size matches current size" };
const KEPT_DOWN: Why = {
  reason: "ScaleUpStabilized",
  message: "recent recommendations were lower than current one, applying the lowest recent recommendation",
};
const KEPT_UP: Why = {
  reason: "ScaleDownStabilized",
  message: "recent recommendations were higher than current one, applying the highest recent recommendation",
};

export interface PaceInput {
  current: number;
  /** The size that the metrics need now. */
  proposed: number;
  min: number;
  max: number;
  behavior: Behavior | undefined;
  /** Value of --horizontal-pod-autoscaler-downscale-stabilization. */
  downWindow_ms: number;
  now_ms: number;
}

/**
 * Computes the next size. Earlier proposals stabilize it, the behavior's policies limit how fast it changes, and it stays between
 * min and max.
 */
export function settlePace(input: PaceInput, history: History): Pace {
  const { proposed, behavior } = input;
  const steady = steadied(input, history);
  const able = steady === proposed ? STEADY : behavior && proposed >= input.current ? KEPT_DOWN : KEPT_UP;
  const { replicas, ...why } = behavior ? withPolicies(input, behavior, steady, history) : withoutPolicies(input, steady);
  return { replicas, able, limited: { status: replicas === steady ? "False" : "True", ...why } };
}

/** Adds an entry and removes those that are too old for any window. */
export function remember(entries: Dated[], replicas: number, now_ms: number): Dated[] {
  return [...entries.filter(({ at_ms }) => at_ms > now_ms - MEMORY_MS), { at_ms: now_ms, replicas }];
}

function steadied({ current, proposed, behavior, downWindow_ms, now_ms }: PaceInput, { proposals }: History): number {
  const since = (window_ms: number) => proposals.filter(({ at_ms }) => at_ms > now_ms - window_ms).map(({ replicas }) => replicas);
  const window_ms = (rules: Rules | undefined, otherwise_ms: number) =>
    rules?.stabilizationWindowSeconds === undefined ? otherwise_ms : rules.stabilizationWindowSeconds * 1000;
  const highest = Math.max(proposed, ...since(window_ms(behavior?.scaleDown, downWindow_ms)));
  if (!behavior) return highest;
  const lowest = Math.min(proposed, ...since(window_ms(behavior.scaleUp, 0)));
  // The size only grows as far as all recent proposals agree, and the same holds when it shrinks.
  return Math.min(Math.max(current, lowest), highest);
}

type Limited = Why & { replicas: number };

function withoutPolicies({ current, min, max }: PaceInput, steady: number): Limited {
  const growth = Math.max(2 * current, GROWTH_MIN);
  if (steady < min) return { replicas: min, ...TOO_FEW };
  if (steady > Math.min(max, growth)) return { replicas: Math.min(max, growth), ...(max > growth ? UP_LIMIT : TOO_MANY) };
  return { replicas: steady, ...IN_RANGE };
}

function withPolicies({ current, min, max, now_ms }: PaceInput, behavior: Behavior, steady: number, history: History): Limited {
  if (steady > current) {
    const limit = Math.max(current, reach("up", current, behavior.scaleUp, history, now_ms));
    if (steady > Math.min(max, limit)) return { replicas: Math.min(max, limit), ...(max > limit ? UP_LIMIT : TOO_MANY) };
  } else if (steady < current) {
    const limit = Math.min(current, reach("down", current, behavior.scaleDown, history, now_ms));
    if (steady < Math.max(min, limit)) return { replicas: Math.max(min, limit), ...(min < limit ? DOWN_LIMIT : TOO_FEW) };
  }
  return { replicas: steady, ...IN_RANGE };
}

/** Returns the furthest size that the policies allow now. Each policy counts from the size at the beginning of its period. */
function reach(way: "up" | "down", current: number, rules: Rules | undefined, { added, removed }: History, now_ms: number): number {
  if (rules?.selectPolicy === "Disabled") return current;
  const within = (entries: Dated[], seconds: number) =>
    entries.filter(({ at_ms }) => at_ms > now_ms - seconds * 1000).reduce((sum, { replicas }) => sum + replicas, 0);
  const sign = way === "up" ? 1 : -1;
  const limits = (rules?.policies ?? []).map(({ type, value, periodSeconds }) => {
    const start = current - within(added, periodSeconds) + within(removed, periodSeconds);
    if (type === "Pods") return start + sign * value;
    const share = start * (1 + (sign * value) / 100);
    return way === "up" ? Math.ceil(share) : Math.trunc(share);
  });
  // The policy that allows the largest change has the highest limit when scaling up, but the lowest when scaling down.
  const highest = (rules?.selectPolicy === "Min") === (way === "down");
  return highest ? Math.max(...limits) : Math.min(...limits);
}
