import {
  type Anomaly,
  type CheckResult,
  type ClientOperation,
  createAnomaly,
  type History,
  isOk,
  lastFinalReads,
  NO_FINAL_READ,
  partitionPoint,
  withoutReplicaReads,
} from "./history.ts";
import { countUnknown, formatLost } from "./wording.ts";

/**
 * Checks a counter that starts at 0 and that each `increment` raises by 1, like Jepsen's
 * `checker/counter`. A `read` must include every increment that was acknowledged before it began,
 * and may include every one that began before it ended and didn't fail.
 *
 * Increments are indistinguishable, so one with an unknown outcome can hide a lost one. Only a
 * final count that includes all of them proves that none was lost. A set doesn't have this
 * weakness.
 */
export function checkCounter(history: History): CheckResult {
  const increments = history.filter(({ f, type }) => f === "increment" && type !== "fail");
  const acknowledged = increments.filter(isOk).sort((a, b) => a.completedMs - b.completedMs);
  const possible = increments.sort((a, b) => a.invokedMs - b.invokedMs);
  const lowest = (read: ClientOperation) =>
    partitionPoint(acknowledged, ({ completedMs }) => completedMs < read.invokedMs);
  const highest = (read: ClientOperation) =>
    partitionPoint(possible, ({ invokedMs }) => invokedMs <= read.completedMs);
  const reads = withoutReplicaReads(history).filter(
    (operation) => operation.f === "read" && isOk(operation),
  );
  const tooLow = reads.filter((read) => getCount(read) < lowest(read));
  const tooHigh = reads.filter((read) => getCount(read) > highest(read));
  const [final] = [...lastFinalReads(reads)].sort((a, b) => getCount(b) - getCount(a));
  const anomalies: Anomaly[] = [];
  if (final && tooLow.includes(final)) {
    const count = formatLost(lowest(final) - getCount(final), lowest(final), "increment");
    const summary = highest(final) > lowest(final) ? `at least ${count}` : count;
    anomalies.push({ kind: "lost", summary, operations: tooLow });
  } else {
    anomalies.push(
      ...createAnomaly(
        "stale",
        tooLow,
        `${tooLow.length} of ${reads.length} reads missed acknowledged increments`,
      ),
    );
  }
  anomalies.push(
    ...createAnomaly(
      "unexpected",
      tooHigh,
      `${tooHigh.length} of ${reads.length} reads counted more increments than were made`,
    ),
  );
  if (!final) return { anomalies, unproven: [NO_FINAL_READ] };

  const hidden = Math.min(highest(final) - getCount(final), lowest(final));
  if (hidden <= 0 || tooLow.includes(final)) return { anomalies, unproven: [] };
  const unknown = countUnknown(highest(final) - lowest(final), "increment");
  return {
    anomalies,
    unproven: [
      `${unknown} could hide the loss of up to ${hidden} of ${lowest(final)} acknowledged ones; the model set can tell`,
    ],
  };
}

/** Returns the counter's value in an operation. A counter that doesn't exist yet is 0. */
const getCount = ({ value }: ClientOperation): number => (typeof value === "number" ? value : 0);
