// Summarizes the lives of pods for a scenario's timeline. Pure.
import type { Evidence, ObservedWorkload } from "../diagnoses/diagnosis.ts";
import { findPreStopSeconds } from "../diagnoses/patches.ts";
import { findServingContainer } from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";

/** A pod's life during a scenario. Times are in milliseconds since the fault. */
export interface PodRow {
  name: string;
  /** The ID of the pod's workload. */
  workload: string;
  phases: {
    name: "starting" | "ready" | "preStop" | "SIGTERM" | "terminating";
    fromMs: number;
    toMs: number;
  }[];
  /** When a Service or the Ingress proxy sent its last new connection to the terminating pod. */
  removedMs: number | undefined;
  exits: { container: string; exitCode: number; atMs: number }[];
}

function toRow(pod: PodRecord, workload: ObservedWorkload, evidence: Evidence): PodRow {
  const { startMs, endMs, connections } = evidence;
  const relative = (atMs: number) => Math.round(Math.min(atMs, endMs) - startMs);
  const { sinceMs = Infinity, goneMs = Infinity } = pod.termination ?? {};
  const phases: PodRow["phases"] = [];
  const add = (name: PodRow["phases"][number]["name"], fromMs: number, toMs: number) => {
    if (fromMs < Math.min(toMs, endMs)) {
      phases.push({ name, fromMs: relative(fromMs), toMs: relative(toMs) });
    }
  };

  add("starting", pod.createdMs, pod.readyPeriods[0]?.fromMs ?? sinceMs);
  for (const { fromMs, toMs } of pod.readyPeriods) add("ready", fromMs, toMs);
  const hookSeconds = findPreStopSeconds(findServingContainer(workload));
  if (hookSeconds === undefined) {
    add("terminating", sinceMs, goneMs);
  } else {
    add("preStop", sinceMs, Math.min(goneMs, sinceMs + 1000 * hookSeconds));
    add("SIGTERM", sinceMs + 1000 * hookSeconds, goneMs);
  }

  const last = pod.termination && connections.findLast(({ server }) => server === pod);
  return {
    name: pod.name,
    workload: workload.id,
    phases,
    removedMs: last && relative(Math.max(last.startMs, sinceMs)),
    exits: pod.exits
      .filter(({ atMs }) => atMs >= startMs)
      .map(({ container, exitCode, finishedMs, atMs: seenMs }) => {
        // The status rounds a time down to a second.
        const earliestMs =
          sinceMs < Math.min(seenMs, finishedMs + 1000)
            ? Math.max(sinceMs, finishedMs)
            : finishedMs;
        return {
          container,
          exitCode,
          atMs: relative((earliestMs + Math.min(seenMs, finishedMs + 1000)) / 2),
        };
      }),
  };
}

/** Returns the time from a pod's deletion until it was gone, or 0 if it wasn't deleted. */
export const getShutdownMs = ({ phases }: PodRow): number =>
  phases
    .filter(({ name }) => name !== "starting" && name !== "ready")
    .reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);

/** Returns a row for each pod that has changed during a scenario. */
export function listPodRows(evidence: Evidence): PodRow[] {
  const hasChanged = ({ createdMs, readyPeriods }: PodRecord) =>
    createdMs >= evidence.startMs ||
    readyPeriods.some(({ toMs }) => toMs >= evidence.startMs && toMs <= evidence.endMs);
  return evidence.workloads.flatMap((workload) =>
    workload.pods.filter(hasChanged).map((pod) => toRow(pod, workload, evidence)),
  );
}
