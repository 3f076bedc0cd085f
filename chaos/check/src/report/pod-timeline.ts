// The rows that a check adds to a scenario's timeline: the pods' lives, and the kinds of errors.
import {
  escapeXml as e,
  type Lane,
  labeledBar,
  strip,
  type TimeAxis,
  type TimelineGroup,
} from "@flotilla/chaos-runner";
import type { Evidence, ObservedWorkload } from "../diagnoses/diagnosis.ts";
import { findPreStopSeconds } from "../diagnoses/patches.ts";
import { classifyFailure, findServingContainer } from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";
import type { ScenarioResult } from "../run/result.ts";

const MAX_PODS = 24;
const MAX_ERRORS = 8;
/** The marks of a pod are above its bars. */
const MARK_HEIGHT = 12;
const BAR_HEIGHT = 19;

/** A pod's life during a scenario. Times are in milliseconds since the fault. */
export interface PodRow {
  name: string;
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

/** Returns a row for each pod that has changed during a scenario. */
export function listPodRows(evidence: Evidence): PodRow[] {
  const hasChanged = ({ createdMs, readyPeriods }: PodRecord) =>
    createdMs >= evidence.startMs ||
    readyPeriods.some(({ toMs }) => toMs >= evidence.startMs && toMs <= evidence.endMs);
  return evidence.workloads
    .flatMap((workload) =>
      workload.pods.filter(hasChanged).map((pod) => toRow(pod, workload, evidence)),
    )
    .slice(0, MAX_PODS);
}

const TONES = {
  starting: "soft",
  ready: "good",
  preStop: "a",
  SIGTERM: "doubt",
  terminating: "doubt",
} as const;

function drawPod(axis: TimeAxis, { name, phases, removedMs, exits }: PodRow): Lane {
  const mark = (atMs: number, symbol: string, title: string) =>
    `<text class="strong" x="${axis.x(atMs)}" y="${MARK_HEIGHT - 2}" text-anchor="middle">${symbol}<title>${e(title)}</title></text>`;
  const bars = phases
    .filter(({ toMs }) => toMs > axis.fromMs)
    .map((phase) => labeledBar(axis, phase, TONES[phase.name], phase.name));
  const shapes = [
    `<svg y="${MARK_HEIGHT}" height="${BAR_HEIGHT}">${bars.join("")}</svg>`,
    removedMs === undefined ? "" : mark(removedMs, "▼", "its last new connection"),
    ...exits.map(({ container, exitCode, atMs }) =>
      mark(atMs, "✕", `${container} exited with ${exitCode}`),
    ),
  ];
  const value = exits.length > 0 ? `exit ${exits.map(({ exitCode }) => exitCode).join(", ")}` : "";
  return {
    label: name.replace(/-[a-z0-9]{8,10}(-\w{5})$/, "-…$1"),
    value,
    height: MARK_HEIGHT + BAR_HEIGHT,
    shapes: shapes.join(""),
  };
}

/** @param faultMs when the fault began, on the monotonic clock */
export function drawPodGroups(
  { pods = [], causes }: ScenarioResult,
  axis: TimeAxis,
  faultMs: number,
): TimelineGroup[] {
  const failures = new Set(causes.flatMap(({ failures }) => failures));
  const errors = [...Map.groupBy(failures, classifyFailure)]
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, MAX_ERRORS)
    .map(([label, same]): Lane => {
      const periods = same.map(({ startMs, endMs }) => ({
        fromMs: startMs - faultMs,
        toMs: endMs - faultMs,
      }));
      return { label, value: String(same.length), isBad: true, ...strip(axis, "bad", periods) };
    });

  return [
    {
      title: "Pods",
      legend:
        "▼ removal from the Service (the last new connection); ✕ a container's exit, to a second; orange: after SIGTERM, inferred from the hook",
      lanes: pods.map((pod) => drawPod(axis, pod)),
    },
    { title: "Failed requests", legend: "by kind of error", lanes: errors },
  ];
}
