// Turns the histories of a run's workloads into problems and metrics. Everything here is pure.

import type { Expectations } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import {
  type Anomaly,
  checkSinglePrimary,
  checkWorkload,
  findStaleReads,
  type History,
} from "@flotilla/checkers";
import type { Metrics } from "../measure/metrics.ts";
import type { ClientWorkloadProgress, ClientWorkloadResult, Problem } from "../measure/verdict.ts";
import { circumstances, type FaultPeriod } from "./circumstances.ts";
import type { ClientWorkload } from "./workload.ts";

export interface EvaluationContext {
  expect: Expectations;
  injectedMs: number;
  faults: readonly FaultPeriod[];
  /** Translates what a client calls a server, such as an IP address, into the name of its pod. */
  podName: (node: string) => string;
}

type Recorded = Pick<ClientWorkload, "spec" | "history" | "protocolError" | "unread" | "crash">;

/**
 * Checks the history of a client workload.
 * @param steadyMs when the steady state was reached. Downtime counts from then
 */
export function evaluateWorkload(
  { spec, history: recorded, protocolError, unread, crash }: Recorded,
  context: EvaluationContext,
  steadyMs: number,
): ClientWorkloadResult {
  const history = relativeHistory(recorded, context);
  const verdict = checkWorkload(history, spec, steadyMs - context.injectedMs);
  const violation = protocolError && `its client violated the protocol: ${protocolError}`;
  const clientError = violation ?? crash;
  const result = {
    name: spec.name,
    model: spec.model,
    history,
    ...(clientError && { clientError }),
  };
  if (violation) {
    const { writes, downtimeMs } = verdict;
    return { ...result, writes, downtimeMs, anomalies: [], unproven: [violation] };
  }

  const anomalies = addCoincidingFaults(verdict.anomalies, context);
  const isTolerated = ({ kind, period }: Anomaly) =>
    kind === "lost" &&
    period !== undefined &&
    period.toMs - period.fromMs < durationToMs(context.expect.dataLoss ?? "0s");
  const tolerated = anomalies.find(isTolerated);
  const toleratedLoss = tolerated?.summary;

  // A database that loses everything would otherwise pass, as long as the workload is younger than
  // the limit.
  const firstWrite = history.find(
    ({ type, f }) => type === "ok" && (f === "add" || f === "enqueue"),
  );
  const isOpenEnded = firstWrite !== undefined && tolerated?.operations.includes(firstWrite);
  const openEnded = `${toleratedLoss}, including its first, so older data may be lost too; wait longer than dataLoss before the first fault`;

  return {
    ...result,
    ...verdict,
    anomalies: anomalies.filter((anomaly) => !isTolerated(anomaly)),
    unproven: [...verdict.unproven, ...unread, ...(isOpenEnded ? [openEnded] : [])],
    ...(toleratedLoss && !isOpenEnded && { toleratedLoss }),
  };
}

/**
 * Finds the anomalies that no later operation can explain away. The others need the complete
 * history.
 */
export function workloadProgress(
  { spec, history: recorded }: Recorded,
  context: EvaluationContext,
): ClientWorkloadProgress {
  const history = relativeHistory(recorded, context);
  const found = [
    ...(spec.model === "register" ? findStaleReads(history) : []),
    ...(spec.singlePrimary ? checkSinglePrimary(history).anomalies : []),
  ];
  return {
    name: spec.name,
    model: spec.model,
    history,
    anomalies: addCoincidingFaults(found, context),
  };
}

const relativeHistory = (history: History, { injectedMs, podName }: EvaluationContext): History =>
  history.map((operation) => ({
    ...operation,
    invokedMs: operation.invokedMs - injectedMs,
    completedMs: operation.completedMs - injectedMs,
    ...(operation.node !== undefined && { node: operation.replica ?? podName(operation.node) }),
  }));

/** Adds the faults that they coincide with to the summaries. */
function addCoincidingFaults(
  anomalies: readonly Anomaly[],
  { faults, injectedMs }: EvaluationContext,
): Anomaly[] {
  const relative = faults.map((fault) => ({
    ...fault,
    fromMs: fault.fromMs - injectedMs,
    toMs: fault.toMs - injectedMs,
  }));
  return anomalies.map((anomaly) => ({
    ...anomaly,
    summary: `${anomaly.summary}${circumstances(anomaly, relative)}`,
  }));
}

export const listWorkloadProblems = (results: readonly ClientWorkloadResult[]): Problem[] =>
  results.flatMap(({ name, anomalies, unproven }) => [
    ...anomalies.map(
      ({ summary }): Problem => ({
        kind: "wrong",
        reason: results.length > 1 ? `${name}: ${summary}` : summary,
      }),
    ),
    ...unproven.map(
      (reason): Problem => ({ kind: "unproven", reason: `workload ${name}: ${reason}` }),
    ),
  ]);

/**
 * Returns the worst downtime and window of lost data. The window is unknown if the data wasn't read
 * back, or if the lost writes can't be named.
 */
export function workloadMetrics(
  results: readonly ClientWorkloadResult[],
): Pick<Metrics, "downtime" | "dataLoss"> {
  if (results.length === 0) return {};
  const downtime = Math.max(...results.map(({ downtimeMs }) => downtimeMs));
  const windowsMs = results
    .map(({ lostWindow }) => lostWindow)
    .filter((window) => window !== undefined)
    .map(({ fromMs, toMs }) => toMs - fromMs);
  if (windowsMs.length > 0) return { downtime, dataLoss: Math.max(...windowsMs) };
  // A register's lost write leaves no trace if it is overwritten before the next read.
  if (results.every(({ model }) => model === "register")) return { downtime };
  const mayHaveLost = ({ unproven, anomalies }: ClientWorkloadResult) =>
    unproven.length > 0 ||
    anomalies.some(({ kind }) => ["lost", "diverged", "stale", "not-linearizable"].includes(kind));
  return results.some(mayHaveLost) ? { downtime } : { downtime, dataLoss: 0 };
}
