// The rows that a check adds to a scenario's timeline: the pods' lives, and the kinds of errors.
import {
  escapeXml as e,
  type Lane,
  labeledBar,
  strip,
  type TimeAxis,
  type TimelineGroup,
} from "@flotilla/chaos-runner";
import { classifyFailure } from "../model/application.ts";
import type { PodRow } from "../run/pod-rows.ts";
import type { ScenarioResult } from "../run/result.ts";

const MAX_PODS = 24;
const MAX_ERRORS = 8;
/** The marks of a pod are above its bars. */
const MARK_HEIGHT = 12;
const BAR_HEIGHT = 19;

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
      lanes: pods.slice(0, MAX_PODS).map((pod) => drawPod(axis, pod)),
    },
    { title: "Failed requests", legend: "by kind of error", lanes: errors },
  ];
}
