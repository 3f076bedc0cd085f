// The timeline's marks for events.
import { type ClusterEvent, type EventRow, ROW_OF, type TraceStep } from "@flotilla/recording";

type TimelineRow = Exclude<EventRow, "raft">;
export const ROWS: readonly TimelineRow[] = [
  "faults",
  "processes",
  "elections",
  "requests",
  "pods",
  "endpoints",
  "probes",
  "reports",
];

export interface Mark {
  row: TimelineRow;
  at: number;
  /** The end of a mark that is drawn as a bar. It is Infinity while the bar is still growing. */
  until?: number;
  tone: "plain" | "strong" | "lead" | "bad";
  /** A label next to the mark, drawn if it fits. */
  label?: string;
  /** The fraction of the row's height that the mark fills, from 0 to 1. */
  height: number;
  event: ClusterEvent;
}

export const buildEventRow = (event: ClusterEvent): EventRow => ROW_OF[event.type];

/** Returns the marks of these events, which must be in order of time. */
export function buildMarks(events: readonly ClusterEvent[]): Mark[] {
  const marks: Mark[] = [];
  /** Open bars, by fault, node or probe. */
  const open = new Map<string, Mark>();

  const closeBar = (name: string, at: number) => {
    const mark = open.get(name);
    if (mark) mark.until = at;
    open.delete(name);
    return mark !== undefined;
  };

  for (const event of events) {
    const row = buildEventRow(event);
    if (row === "raft") continue;
    const mark: Mark = {
      row,
      at: event.at,
      tone: "plain",
      height: 0.6,
      event,
      ...chooseAppearance(event),
    };

    if (event.type === "node-changed") {
      // A node that is off is a fault for as long as it stays off, whatever stopped it.
      if (event.state === "running") {
        closeBar(event.node, event.at);
      } else if ((event.state === "dead" || event.state === "stopped") && !open.has(event.node)) {
        const bar: Mark = {
          ...mark,
          row: "faults",
          until: Number.POSITIVE_INFINITY,
          label: `${event.node.slice("node/".length)} down`,
        };
        open.set(event.node, bar);
        marks.push(bar);
      }
    } else if (event.type === "fault-started") {
      open.set(event.fault, Object.assign(mark, { until: Number.POSITIVE_INFINITY }));
    } else if (event.type === "probe" && !event.ok) {
      if (open.has(event.probe)) continue;
      open.set(event.probe, Object.assign(mark, { until: Number.POSITIVE_INFINITY }));
    } else if (event.type === "fault-ended" && closeBar(event.fault, event.at)) {
      continue;
    } else if (event.type === "probe" && closeBar(event.probe, event.at)) {
      continue;
    }
    marks.push(mark);
  }

  return marks;
}

function chooseAppearance(event: ClusterEvent): Partial<Mark> {
  switch (event.type) {
    case "fault-started":
      return { tone: "bad", label: event.label ?? event.action };
    case "acted":
      return { tone: event.action === "resume" ? "strong" : "bad", height: 1, label: event.action };
    case "process-exited":
    case "container-exited":
    case "pod-not-ready":
    case "reported":
      return { tone: "bad" };
    case "node-changed":
      return { tone: ["running", "ready"].includes(event.state) ? "strong" : "bad" };
    case "role-changed":
      return event.role === "leader"
        ? { tone: "lead", height: 1, label: event.member.slice("member/".length) }
        : { height: 0.4 };
    case "leader-changed":
      return { tone: "lead", label: event.node };
    case "request":
      // A request of 1 s fills the row, and one of 1 ms is just visible.
      return {
        tone: event.code >= 400 ? "bad" : "strong",
        height: Math.min(1, 0.3 + Math.log10(Math.max(1, event.durationMs)) * 0.23),
      };
    case "pod-ready":
    case "endpoints-changed":
      return { tone: "strong", height: 0.8 };
    case "probe":
      return { tone: event.ok ? "strong" : "bad", height: 0.7, label: event.probe };
    default:
      return {};
  }
}

/** Returns the timeline row of a trace step. */
export const rowOfStep = ({ what }: TraceStep): TimelineRow =>
  what === "received" || what === "written"
    ? "requests"
    : what === "endpoint"
      ? "endpoints"
      : "pods";

/**
 * Returns the mark nearest to a timestamp in a row, if one is near enough. Labeled and bad marks
 * are preferred, as they are drawn over others.
 */
export function markNear(
  marks: readonly Mark[],
  row: EventRow,
  at: number,
  toleranceMs: number,
): Mark | undefined {
  const distance = (mark: Mark) => {
    const outside = Math.max(mark.at - at, at - (mark.until ?? mark.at), 0);
    return outside > toleranceMs
      ? Number.POSITIVE_INFINITY
      : outside + (mark.tone === "plain" ? toleranceMs / 4 : 0);
  };
  let best: Mark | undefined;
  for (const mark of marks) {
    if (mark.row === row && distance(mark) < (best ? distance(best) : Number.POSITIVE_INFINITY)) {
      best = mark;
    }
  }
  return best;
}
