// Everything that happened in a run, on one time axis. The HTML report and the dashboard both show
// this drawing.
import type { NonEmpty } from "@flotilla/base";
import type { Anomaly, ClientOperation, Period } from "@flotilla/checkers";
import { countedSamples, type Series, seriesLabel } from "../measure/samples.ts";
import { type ClientWorkloadProgress, format } from "../measure/verdict.ts";
import { holdersText, type RoleHistory } from "../roles/tracker.ts";
import type { RunProgress } from "../run/run-once.ts";
import { type FaultPeriod, faultText, SIMULTANEOUS_MS } from "../workloads/circumstances.ts";
import {
  AXIS_CHARACTERS,
  type Lane,
  labeledBar,
  laneHtml,
  latencyBars,
  strip,
  TimeAxis,
  type Tone,
} from "./shapes.ts";
import { findCulprits } from "./workloads.ts";
import { escapeXml as e } from "./writers/escape.ts";
import { seconds } from "./writers/html.ts";

/**
 * A long wait for the steady state is cut off, but this much of the time before the first fault is
 * always shown.
 */
const BASELINE_MS = 4000;
const MAX_FAULT_ROWS = 5;
const FAULT_ROW_HEIGHT = 25;
const MAX_SERVERS = 5;
/** The maximum number of faults, changes of a role or numbered events that are drawn. */
const MAX_SHAPES = 200;
const MAX_EVENTS_LISTED = 14;
/** Events that are closer than this share of the axis have one label. */
const LABEL_DISTANCE = 0.08;

const ANOMALY_LABELS: Record<Anomaly["kind"], string> = {
  lost: "lost",
  diverged: "diverged",
  duplicated: "duplicated",
  resurrected: "resurrected",
  unexpected: "unexpected",
  stale: "stale",
  "not-linearizable": "not linearizable",
  "two-primaries": "two primaries",
};

/** Lanes that a caller adds below those of the faults. */
export interface TimelineGroup {
  title: string;
  legend: string;
  lanes: Lane[];
}

/**
 * Draws the timeline of a run.
 * @param untilMs where the axis ends, on the monotonic clock. While a run lasts, that is in the
 *   future
 */
export function timeline(
  run: RunProgress,
  untilMs = run.observations.endMs,
  drawGroups: (axis: TimeAxis) => TimelineGroup[] = () => [],
): string {
  const { series, injectedMs, steadyMs = Number.NEGATIVE_INFINITY } = run.observations;
  const endMs = run.observations.endMs - injectedMs;

  const relative = (fromMs: number, toMs: number): Period => ({
    fromMs: fromMs - injectedMs,
    toMs: Math.min(endMs, toMs - injectedMs),
  });

  const faults = run.faults
    .slice(0, MAX_SHAPES)
    .map((fault) => ({ ...fault, ...relative(fault.fromMs, fault.toMs) }));
  const axis = new TimeAxis(computeStartMs(run), untilMs - injectedMs);
  const marks = run.events
    .filter(({ mark }) => mark)
    .map(({ atMs, text }) => ({ atMs: atMs - injectedMs, text }));
  const numbered = marks.filter(({ atMs }) => atMs >= axis.fromMs).slice(0, MAX_SHAPES);
  const probes = series.filter(({ kind }) => kind === "probe");

  const groups = [
    group("", [
      ...(faults.length > 0 ? [faultLane(axis, faults)] : []),
      ...run.roles.map((role) => roleLane(axis, role, relative)),
      ...(numbered.length > 0 ? [eventLane(axis, numbered)] : []),
    ]),
    ...drawGroups(axis).map(({ title, legend, lanes }) =>
      group(`${e(title)} <small>${e(legend)}</small>`, lanes),
    ),
    ...series
      .filter(({ kind }) => kind !== "probe")
      .map((each) => {
        const workload =
          each.kind === "workload"
            ? run.workloads.find(({ name }) => name === each.name)
            : undefined;
        const heading = `${e(seriesLabel(each))} <small>${workload ? `${workload.model} workload` : "load"}</small>`;
        // The counts must agree with the verdict, for which a load's warm-up doesn't count.
        const counted = workload ? [] : countedSamples(each, { steadyMs, injectedMs });
        const shown = counted.length > 0 ? { ...each, samples: counted } : each;
        return group(heading, clientLanes(axis, shown, workload, relative));
      }),
    group(
      "Steady state",
      probes.map((probe) => probeLane(axis, probe, relative)),
    ),
  ];

  const origin = faults.length > 0 ? "Times count from the first fault. " : "";
  return `<div class="chart">${backdrop(axis, faults)}${groups.join("\n")}${laneHtml(tickLane(axis))}</div>
<p class="caption">${origin}Failed requests and those with an unknown outcome span their duration. Latency has a logarithmic scale.</p>
${eventList(numbered, marks.length - numbered.length)}`;
}

type Relative = (fromMs: number, toMs: number) => Period;

function computeStartMs({
  observations: { series, injectedMs, endMs, steadyMs = injectedMs },
  faults,
  workloads,
}: RunProgress): number {
  const firstMs =
    Math.min(injectedMs, ...series.map(({ samples }) => samples[0]?.startMs ?? injectedMs)) -
    injectedMs;
  if (faults.length === 0) return firstMs;
  const anomaliesMs = workloads.flatMap(({ anomalies }) =>
    anomalies.map(({ period }) => period?.fromMs).filter((fromMs) => fromMs !== undefined),
  );
  const fromMs = Math.min(
    -BASELINE_MS,
    steadyMs - injectedMs,
    -0.1 * (endMs - injectedMs),
    ...anomaliesMs.map((atMs) => atMs - 1000),
  );
  return Math.max(firstMs, fromMs);
}

const group = (headingHtml: string, lanes: readonly Lane[]): string =>
  lanes.length > 0
    ? `<div class="group">${headingHtml && `<b>${headingHtml}</b>`}${lanes.map(laneHtml).join("")}</div>`
    : "";

/** Draws the grid, and the faults as bands across all lanes. */
function backdrop(axis: TimeAxis, faults: readonly Period[]): string {
  const line = (atMs: number, attributes: string) =>
    `<line${attributes} x1="${axis.x(atMs)}" x2="${axis.x(atMs)}" y2="100%"/>`;
  const grid = axis.ticks().atMs.map((atMs) => line(atMs, ""));
  const bands = faults.map((fault) => `<rect ${axis.extent(fault)} height="100%"/>`);
  const starts = faults.map(({ fromMs }) => line(fromMs, ' class="start"'));
  return `<svg class="backdrop" aria-hidden="true"><g>${bands.join("")}</g>${grid.join("")}${starts.join("")}</svg>`;
}

function tickLane(axis: TimeAxis): Lane {
  const { atMs: ticks, intervalMs } = axis.ticks();
  const labels = ticks.map((atMs) => {
    const text =
      intervalMs >= 60_000 ? `${atMs / 60_000} min` : seconds(atMs, intervalMs < 1000 ? 1 : 0);
    // Narrow screens only have every other label.
    const classes = (atMs / intervalMs) % 2 === 0 ? "dim" : "dim minor";
    return `<text class="${classes}" x="${axis.x(atMs)}" y="13" text-anchor="${anchorAt(axis, atMs)}">${text}</text>`;
  });
  return { label: "", height: 18, shapes: labels.join("") };
}

/** Keeps a label at either end of the axis inside the drawing. */
const anchorAt = (axis: TimeAxis, atMs: number): string =>
  axis.fraction(atMs) < 0.03 ? "start" : axis.fraction(atMs) > 0.97 ? "end" : "middle";

/**
 * Draws the lane of the faults. Each fault is a bar below its description. Faults that overlap, or
 * follow too closely for their text, are in different rows.
 */
function faultLane(axis: TimeAxis, faults: readonly FaultPeriod[]): Lane {
  // The targets of one step are hit one by one, but share a description.
  const steps: NonEmpty<FaultPeriod>[] = [];
  for (const fault of faults.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const step = steps.findLast(
      ([first]) =>
        first.predicate === fault.predicate && fault.fromMs - first.fromMs < SIMULTANEOUS_MS,
    );
    if (step) {
      step.push(fault);
    } else {
      steps.push([fault]);
    }
  }

  const rows: (Period & { text: string; periods: Period[] })[][] = [];
  for (const periods of steps) {
    const { fromMs } = periods[0];
    const text = faultText(periods);
    const textEndMs = fromMs + ((axis.toMs - axis.fromMs) * text.length) / AXIS_CHARACTERS;
    const item = {
      fromMs,
      toMs: Math.max(textEndMs, ...periods.map(({ toMs }) => toMs)),
      text,
      periods,
    };

    const free = rows.find((row) => row.every(({ toMs }) => toMs <= fromMs));
    const row =
      free ??
      (rows.length < MAX_FAULT_ROWS ? undefined : rows.toSorted((a, b) => a.length - b.length)[0]);
    if (row) {
      row.push(item);
    } else {
      rows.push([item]);
    }
  }

  const shapes = rows.flatMap((row, level) =>
    row.map(({ fromMs, text, periods }, i) => {
      const y = level * FAULT_ROW_HEIGHT;
      const space = axis.extent({ fromMs, toMs: row[i + 1]?.fromMs ?? axis.toMs });
      const label = `<svg ${space} y="${y}"><text class="strong" x="4" y="13">${e(text)}</text></svg>`;
      const bars = periods.map(
        (period) =>
          `<rect class="fill-text" ${axis.extent(period)} y="${y + 17}" height="6" rx="1"/>`,
      );
      return `<g><title>${e(text)}</title>${label}${bars.join("")}</g>`;
    }),
  );
  return {
    label: faults.length === 1 ? "Fault" : "Faults",
    height: rows.length * FAULT_ROW_HEIGHT,
    shapes: shapes.join(""),
  };
}

/**
 * Draws the lane of a role. A span is red if nobody held the role, or too many did. The last holder
 * is also named next to the lane.
 */
function roleLane(
  axis: TimeAxis,
  { name, isShared, changes }: RoleHistory,
  relative: Relative,
): Lane {
  const isNormal = (holders: string[] | undefined) =>
    holders !== undefined && (isShared ? holders.length > 0 : holders.length === 1);

  const names = [
    ...new Set(
      changes.filter(({ holders }) => isNormal(holders)).map(({ holders }) => holdersText(holders)),
    ),
  ];

  const spans = changes.slice(0, MAX_SHAPES).map(({ atMs, holders }, i) => {
    const text = holdersText(holders);
    const tone = isNormal(holders)
      ? names.indexOf(text) % 2 === 0
        ? "a"
        : "b"
      : holders
        ? "bad"
        : "soft";
    return labeledBar(axis, relative(atMs, changes[i + 1]?.atMs ?? Infinity), tone, text);
  });

  return {
    label: name,
    value: changes.length > 1 ? `→ ${holdersText(changes.at(-1)?.holders)}` : "role",
    height: 20,
    shapes: spans.join(""),
  };
}

function eventLane(axis: TimeAxis, events: readonly { atMs: number; text: string }[]): Lane {
  const clusters: { atMs: number; first: number; last: number }[] = [];
  for (const [i, { atMs }] of events.entries()) {
    const cluster = clusters.at(-1);
    if (cluster && axis.fraction(atMs) - axis.fraction(cluster.atMs) < LABEL_DISTANCE) {
      cluster.last = i + 1;
    } else {
      clusters.push({ atMs, first: i + 1, last: i + 1 });
    }
  }
  const dots = events.map(
    ({ atMs, text }) =>
      `<circle class="fill-soft" cx="${axis.x(atMs)}" cy="18" r="3"><title>${e(text)}</title></circle>`,
  );
  const labels = clusters.map(({ atMs, first, last }) => {
    const text = first === last ? first : `${first}–${last}`;
    return `<text class="dim" x="${axis.x(atMs)}" y="11" text-anchor="${anchorAt(axis, atMs)}">${text}</text>`;
  });
  return { label: "Events", height: 22, shapes: [...dots, ...labels].join("") };
}

/** Renders the first and the last events of a timeline as a list. */
function eventList(events: readonly { atMs: number; text: string }[], unnumbered: number): string {
  const rows = events.map(
    ({ atMs, text }, i) =>
      `<span>${i + 1}</span><span>${seconds(atMs, 2)}</span><span>${e(text)}</span>`,
  );
  const more = (count: number) =>
    `<span></span><span></span><span class="soft">… ${count} more</span>`;
  const omitted = rows.length - MAX_EVENTS_LISTED;
  if (omitted > 1) rows.splice(MAX_EVENTS_LISTED / 2, omitted, more(omitted));
  return `<div class="events">${rows.join("")}${events.length === MAX_SHAPES && unnumbered > 0 ? more(unnumbered) : ""}</div>`;
}

const countLane = (
  axis: TimeAxis,
  label: string,
  tone: Tone,
  periods: readonly Period[],
): Lane[] =>
  periods.length > 0
    ? [
        {
          label,
          value: String(periods.length),
          isBad: tone === "bad",
          ...strip(axis, tone, periods),
        },
      ]
    : [];

const instant = (atMs: number): Period => ({ fromMs: atMs, toMs: atMs });

function clientLanes(
  axis: TimeAxis,
  { samples }: Series,
  workload: ClientWorkloadProgress | undefined,
  relative: Relative,
): Lane[] {
  const periods = ({ isSuccess }: { isSuccess: boolean }) =>
    samples
      .filter(({ error }) => (error === undefined) === isSuccess)
      .map(({ startMs, endMs }) => relative(startMs, endMs));
  const successes = periods({ isSuccess: true });
  const { slowestMs, ...bars } = latencyBars(axis, successes);
  const latency =
    successes.length > 0
      ? [{ label: "latency", value: `max ${format("recovery", slowestMs)}`, ...bars }]
      : [];
  if (workload) {
    return [...operationLanes(axis, workload), ...windowLanes(axis, workload), ...latency];
  }
  const completions = successes.map(({ toMs }) => instant(toMs));
  return [
    ...countLane(axis, "ok", "good", completions),
    ...countLane(axis, "failed", "doubt", periods({ isSuccess: false })),
    ...latency,
  ];
}

/**
 * Returns a lane for each outcome. With several servers, each has its own lane for the operations
 * that it acknowledged, which makes a split brain visible.
 */
function operationLanes(axis: TimeAxis, { history, anomalies }: ClientWorkloadProgress): Lane[] {
  const culprits = new Map(
    anomalies.flatMap((anomaly) =>
      findCulprits(anomaly).map((each) => [each, ANOMALY_LABELS[anomaly.kind]] as const),
    ),
  );
  const operations = history.filter((operation) => !operation.final || culprits.has(operation));

  // A compare-and-swap that has found another value got a valid response.
  const responded = ({ type, f, error }: ClientOperation) =>
    type === "ok" || (type === "fail" && f === "cas" && error === undefined);
  const judged = operations.filter((operation) => responded(operation) || culprits.has(operation));
  const servers = new Set(judged.map(({ node }) => node).filter((node) => node !== undefined));
  const where = ({ node }: ClientOperation) =>
    node && servers.size > 1 && servers.size <= MAX_SERVERS ? ` on ${node}` : "";

  const lanes = [
    ...Map.groupBy(judged, (operation) => `${culprits.get(operation) ?? "ok"}${where(operation)}`),
  ]
    .map(([label, members]) => ({
      label,
      members,
      server: members[0] ? where(members[0]) : "",
      isBad: members.some((each) => culprits.has(each)),
    }))
    .sort((a, b) => a.server.localeCompare(b.server) || Number(a.isBad) - Number(b.isBad));

  const unanswered = (type: ClientOperation["type"]) =>
    operations
      .filter(
        (operation) => operation.type === type && !responded(operation) && !culprits.has(operation),
      )
      .map(({ invokedMs, completedMs }) => ({ fromMs: invokedMs, toMs: completedMs }));

  return [
    ...lanes.flatMap(({ label, members, isBad }) =>
      countLane(
        axis,
        label,
        isBad ? "bad" : "good",
        members.map(({ completedMs }) => instant(completedMs)),
      ),
    ),
    ...countLane(axis, "failed", "doubt", unanswered("fail")),
    ...countLane(axis, "unknown outcome", "unknown", unanswered("info")),
  ];
}

function windowLanes(
  axis: TimeAxis,
  { outage, lostWindow, anomalies }: ClientWorkloadProgress,
): Lane[] {
  const lane = (label: string, tone: Tone, period: Period | undefined): Lane[] => {
    if (!period) return [];
    const shapes = `<rect class="fill-${tone}" ${axis.extent(period)} y="4" height="6" rx="1"/>`;
    return [
      {
        label,
        value: format("recovery", period.toMs - period.fromMs),
        isBad: tone === "bad",
        height: 14,
        shapes,
      },
    ];
  };
  return [
    ...lane("two primaries", "bad", anomalies.find(({ kind }) => kind === "two-primaries")?.period),
    ...lane("lost data (RPO)", "bad", lostWindow),
    ...lane("downtime (RTO)", "doubt", outage),
  ];
}

/** Probes run infrequently, so each result lasts until the next one. */
function probeLane(axis: TimeAxis, { name, samples }: Series, relative: Relative): Lane {
  const periods = samples.map(({ endMs, error }, i) => ({
    ...relative(endMs, samples[i + 1]?.endMs ?? Infinity),
    error,
  }));
  const failures = periods.filter(({ error }) => error !== undefined);
  const { height, shapes } = strip(axis, "good", periods);
  const hasFailed = failures.some(({ toMs }) => toMs > axis.fromMs);
  const value = samples.at(-1)?.error ? "failing" : hasFailed ? "recovered" : "ok";
  return {
    label: name,
    value: samples.length > 0 ? value : "",
    height,
    shapes: shapes + strip(axis, "doubt", failures).shapes,
  };
}
