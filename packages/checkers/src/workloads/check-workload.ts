import { findDivergence } from "./convergence.ts";
import { checkCounter } from "./counter.ts";
import {
  type CheckResult,
  type History,
  isOk,
  isWrite,
  type ModelName,
  type Outcome,
  type Period,
} from "./history.ts";
import { checkQueue } from "./queue.ts";
import { checkRegister } from "./register.ts";
import { checkSet } from "./set.ts";
import { checkSinglePrimary } from "./single-primary.ts";

const CHECKERS: Record<ModelName, (history: History) => CheckResult> = {
  set: checkSet,
  register: checkRegister,
  counter: checkCounter,
  queue: checkQueue,
};

/** What a system promises. */
export interface Guarantees {
  readonly model: ModelName;
  /** Accepts duplicates in a set or a queue: at-least-once semantics. */
  readonly allowDuplicates?: boolean;
  /** Whether to also require that two primaries never acknowledge writes at the same time. */
  readonly singlePrimary?: boolean;
}

/**
 * The result of checking a workload's history. The history is valid only if `anomalies` and
 * `unproven` are both empty.
 */
export interface WorkloadVerdict extends CheckResult {
  /** The number of writes with each outcome. */
  readonly writes: Record<Outcome, number>;
  /** The longest time for which clients tried to write and no write was acknowledged (RTO). */
  readonly downtimeMs: number;
  /** The period of the longest outage. It is missing if there was no write. */
  readonly outage?: Period;
  /**
   * The period between the acknowledgments of the first and the last lost write (RPO). It is
   * missing if no write was lost, or if it is unknown which ones were.
   */
  readonly lostWindow?: Period;
}

/**
 * Runs all checkers that apply to a history, which is in the order of its completions. The worst
 * anomaly comes first.
 * @param sinceMs downtime before this doesn't count
 */
export function checkWorkload(
  history: History,
  guarantees: Guarantees,
  sinceMs = -Infinity,
): WorkloadVerdict {
  const { model, allowDuplicates, singlePrimary } = guarantees;
  const results = [
    CHECKERS[model](history),
    ...(singlePrimary ? [checkSinglePrimary(history)] : []),
  ];
  const anomalies = [
    ...findDivergence(history, model),
    ...results.flatMap((result) => result.anomalies),
  ]
    .filter(({ kind }) => !(allowDuplicates && kind === "duplicated"))
    .sort((a, b) => Number(b.kind === "lost") - Number(a.kind === "lost"));

  const writes = { ok: 0, fail: 0, info: 0 };
  for (const { type } of history.filter(isWrite)) writes[type]++;

  const unproven = [
    ...(writes.ok === 0 ? ["no write was acknowledged"] : []),
    ...results.flatMap((result) => result.unproven),
  ];

  const lostWindow = anomalies.find(({ kind }) => kind === "lost")?.period;
  const outage = longestOutage(history, sinceMs);
  const downtimeMs = outage ? outage.toMs - outage.fromMs : 0;
  return {
    anomalies,
    unproven,
    writes,
    downtimeMs,
    ...(outage && { outage }),
    ...(lostWindow && { lostWindow }),
  };
}

/**
 * Returns the longest outage in a history. An outage begins with the first operation that is
 * pending after an acknowledged write, and ends with the next one or with the history. Reads count
 * until one succeeds, because a client that waits for a read can't try to write.
 */
function longestOutage(history: History, sinceMs: number): Period | undefined {
  let longest: Period | undefined;
  let acknowledgedMs = sinceMs;
  let waitingSinceMs = Infinity;
  let hasWriteFailed = false;

  for (const operation of history.filter(({ final }) => !final)) {
    waitingSinceMs = Math.min(waitingSinceMs, Math.max(acknowledgedMs, operation.invokedMs));
    if (operation.completedMs - waitingSinceMs > (longest ? longest.toMs - longest.fromMs : 0)) {
      longest = { fromMs: waitingSinceMs, toMs: operation.completedMs };
    }

    // A compare-and-swap that fails without an error has only found another value.
    const isMismatch =
      operation.f === "cas" && operation.type === "fail" && operation.error === undefined;
    if (isWrite(operation) && !isMismatch) hasWriteFailed = !isOk(operation);
    if (isWrite(operation) && isOk(operation)) {
      acknowledgedMs = Math.max(sinceMs, operation.completedMs);
    }
    if ((isOk(operation) || isMismatch) && !hasWriteFailed) waitingSinceMs = Infinity;
  }
  return longest;
}
