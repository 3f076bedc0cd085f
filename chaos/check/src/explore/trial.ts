import { assert, beforeFirst, isNonEmpty, type NonEmpty } from "@flotilla/base";
import type { Outcome, Run } from "@flotilla/chaos-runner";

/**
 * What one run of a schedule has shown. A run that was aborted, or that was only slow on a busy
 * host, is inconclusive.
 */
export type Trial =
  | { verdict: "passed" }
  | { verdict: "inconclusive"; reason: string }
  /** The worst failure comes first. */
  | { verdict: "failed"; failures: NonEmpty<Failure> };

export interface Failure {
  /** The class of the failure, without its numbers and circumstances. */
  kind: string;
  reason: string;
}

/** Classifies the outcome of a single run. */
export function classifyTrial({ verdict, reasons, runs: [run] }: Outcome): Trial {
  assert(run, "an outcome has a run");
  if (verdict === "passed") return { verdict: "passed" };
  const reason = reasons.join("; ");
  if (verdict !== "failed") return { verdict: "inconclusive", reason };
  const failures = listCorrectnessFailures(run);
  return {
    verdict: "failed",
    failures: isNonEmpty(failures) ? failures : [{ kind: "unavailable", reason }],
  };
}

function listCorrectnessFailures({ workloads, problems, lostWrites, histories }: Run): Failure[] {
  return [
    ...workloads.flatMap(({ name, anomalies }) =>
      anomalies.map(({ kind, summary }) => ({ kind: `${name} ${kind}`, reason: summary })),
    ),
    ...problems
      .filter(({ check }) => check)
      .map(({ check, reason }) => ({ kind: `check ${check}`, reason })),
    ...lostWrites.map((lost) => ({
      kind: "lost API write",
      reason: `an acknowledged write was lost: ${lost}`,
    })),
    ...histories.flatMap(({ violations, watches }) => [
      ...violations.map((text) => ({
        kind: "not linearizable",
        reason: `etcd is not linearizable: ${beforeFirst(text, "\n")}`,
      })),
      ...watches.map((text) => ({ kind: "incomplete watch", reason: beforeFirst(text, "\n") })),
    ]),
  ];
}
