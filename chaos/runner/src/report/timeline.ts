// Everything that happened in a run, on one time axis. The HTML report and the dashboard both show this drawing.
import { groupBy, type NonEmpty } from "@flotilla/base";
import type { Anomaly, ClientOperation, Period } from "@flotilla/checkers";
import { countedSamples, type Series, seriesLabel } from "../measure/samples.ts";
import { format, type WorkloadProgress } from "../measure/verdict.ts";
import { holdersText, type RoleHistory } from "../roles/tracker.ts";
import type { RunProgress } from "../run/run-once.ts";
import { type FaultPeriod, faultText, SIMULTANEOUS_MS } from "../workloads/circumstances.ts";
import { escapeXml as e } from "./escape.ts";
import { seconds } from "./page.ts";
import { AXIS_CHARACTERS, type Lane, labeledBar, laneHtml, latencyBars, strip, TimeAxis, type Tone } from "./shapes.ts";
import { culpritsOf } from "./workloads.ts";

/** A long wait for the steady state is cut off, but this much of the time before the first fault is always shown. */
const BASELINE_MS = 4000;
const FAULT_ROWS_MAX = 5;
const FAULT_ROW_HEIGHT = 25;
const SERVERS_MAX = 5;
/** For faults, changes of a role and numbered events. */
const SHAPES_MAX = 200;
const EVENTS_LISTED_MAX = 14;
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

/** @param until_ms where the axis ends, on the monotonic clock. While a run lasts, that is in the future */
export function timeline(run: RunProgress, until_ms = run.observations.end_ms): string {
  const { series, injected_ms, steadyMs = Number.NEGATIVE_INFINITY } = run.observations;
  const end_ms = run.observations.end_ms - injected_ms;
  const relative = (from_ms: number, to_ms: number): Period => ({
    from_ms: from_ms - injected_ms,
    to_ms: Math.min(end_ms, to_ms - injected_ms),
  });
  const faults = run.faults.slice(0, SHAPES_MAX).map((fault) => ({ ...fault, ...relative(fault.from_ms, fault.to_ms) }));
  const axis = new TimeAxis(startOf(run), until_ms - injected_ms);
  const marks = run.events.filter(({ mark }) => mark).map(({ at_ms, text }) => ({ at_ms: at_ms - injected_ms, text }));
  const numbered = marks.filter(({ at_ms }) => at_ms >= axis.from_ms).slice(0, SHAPES_MAX);
  const probes = series.filter(({ kind }) => kind === "probe");
  const groups = [
    group("", [
      ...(faults.length > 0 ? [faultLane(axis, faults)] : []),
      ...run.roles.map((role) => roleLane(axis, role, relative)),
      ...(numbered.length > 0 ? [eventLane(axis, numbered)] : []),
    ]),
    ...series
      .filter(({ kind }) => kind !== "probe")
      .map((each) => {
        const workload = each.kind === "workload" ? run.workloads.find(({ name }) => name === each.name) : undefined;
        const heading = `${e(seriesLabel(each))} <small>${workload ? `${workload.model} workload` : "load"}</small>`;
        // The counts must agree with the verdict, for which a load's warm-up doesn't count.
        const counted = workload ? [] : countedSamples(each, { steadyMs, injected_ms });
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

type Relative = (from_ms: number, to_ms: number) => Period;

function startOf({ observations: { series, injected_ms, end_ms, steadyMs = injected_ms }, faults, workloads }: RunProgress): number {
  const first_ms = Math.min(injected_ms, ...series.flatMap(({ samples }) => samples[0]?.start_ms ?? [])) - injected_ms;
  if (faults.length === 0) return first_ms;
  const anomalies_ms = workloads.flatMap(({ anomalies }) => anomalies.flatMap(({ period }) => period?.from_ms ?? []));
  const from_ms = Math.min(
    -BASELINE_MS,
    steadyMs - injected_ms,
    -0.1 * (end_ms - injected_ms),
    ...anomalies_ms.map((at_ms) => at_ms - 1000),
  );
  return Math.max(first_ms, from_ms);
}

const group = (headingHtml: string, lanes: readonly Lane[]): string =>
  lanes.length > 0 ? `<div class="group">${headingHtml && `<b>${headingHtml}</b>`}${lanes.map(laneHtml).join("")}</div>` : "";

/** The grid, and the faults as bands across all lanes. */
function backdrop(axis: TimeAxis, faults: readonly Period[]): string {
  const line = (at_ms: number, attributes: string) => `<line${attributes} x1="${axis.x(at_ms)}" x2="${axis.x(at_ms)}" y2="100%"/>`;
  const grid = axis.ticks().at_ms.map((at_ms) => line(at_ms, ""));
  const bands = faults.map((fault) => `<rect ${axis.extent(fault)} height="100%"/>`);
  const starts = faults.map(({ from_ms }) => line(from_ms, ' class="start"'));
  return `<svg class="backdrop" aria-hidden="true"><g>${bands.join("")}</g>${grid.join("")}${starts.join("")}</svg>`;
}

function tickLane(axis: TimeAxis): Lane {
  const { at_ms: ticks, interval_ms } = axis.ticks();
  const labels = ticks.map((at_ms) => {
    const text = interval_ms >= 60_000 ? `${at_ms / 60_000} min` : seconds(at_ms, interval_ms < 1000 ? 1 : 0);
    // Narrow screens only have every other label.
    const classes = (at_ms / interval_ms) % 2 === 0 ? "dim" : "dim minor";
    return `<text class="${classes}" x="${axis.x(at_ms)}" y="13" text-anchor="${anchorAt(axis, at_ms)}">${text}</text>`;
  });
  return { label: "", height: 18, shapes: labels.join("") };
}

/** Keeps a label at either end of the axis inside the drawing. */
const anchorAt = (axis: TimeAxis, at_ms: number): string =>
  axis.fraction(at_ms) < 0.03 ? "start" : axis.fraction(at_ms) > 0.97 ? "end" : "middle";

/** Each fault is a bar below its description. Faults that overlap, or follow too closely for their text, are in different rows. */
function faultLane(axis: TimeAxis, faults: readonly FaultPeriod[]): Lane {
  // The targets of one step are hit one by one, but share a description.
  const steps: NonEmpty<FaultPeriod>[] = [];
  for (const fault of faults.toSorted((a, b) => a.from_ms - b.from_ms)) {
    const step = steps.findLast(([first]) => first.predicate === fault.predicate && fault.from_ms - first.from_ms < SIMULTANEOUS_MS);
    if (step) step.push(fault);
    else steps.push([fault]);
  }
  const rows: (Period & { text: string; periods: Period[] })[][] = [];
  for (const periods of steps) {
    const { from_ms } = periods[0];
    const text = faultText(periods);
    const textEnd_ms = from_ms + ((axis.to_ms - axis.from_ms) * text.length) / AXIS_CHARACTERS;
    const item = { from_ms, to_ms: Math.max(textEnd_ms, ...periods.map(({ to_ms }) => to_ms)), text, periods };
    const free = rows.find((row) => row.every(({ to_ms }) => to_ms <= from_ms));
    const row = free ?? (rows.length < FAULT_ROWS_MAX ? undefined : rows.toSorted((a, b) => a.length - b.length)[0]);
    if (row) row.push(item);
    else rows.push([item]);
  }
  const shapes = rows.flatMap((row, level) =>
    row.map(({ from_ms, text, periods }, i) => {
      const y = level * FAULT_ROW_HEIGHT;
      const space = axis.extent({ from_ms, to_ms: row[i + 1]?.from_ms ?? axis.to_ms });
      const label = `<svg ${space} y="${y}"><text class="strong" x="4" y="13">${e(text)}</text></svg>`;
      const bars = periods.map((period) => `<rect class="fill-text" ${axis.extent(period)} y="${y + 17}" height="6" rx="1"/>`);
      return `<g><title>${e(text)}</title>${label}${bars.join("")}</g>`;
    }),
  );
  return { label: faults.length === 1 ? "Fault" : "Faults", height: rows.length * FAULT_ROW_HEIGHT, shapes: shapes.join("") };
}

/** A span is red if nobody held the role, or too many did. The last holder is also named next to the lane. */
function roleLane(axis: TimeAxis, { name, isShared, changes }: RoleHistory, relative: Relative): Lane {
  const isNormal = (holders: string[] | undefined) => holders !== undefined && (isShared ? holders.length > 0 : holders.length === 1);
  const names = [...new Set(changes.filter(({ holders }) => isNormal(holders)).map(({ holders }) => holdersText(holders)))];
  const spans = changes.slice(0, SHAPES_MAX).map(({ at_ms, holders }, i) => {
    const text = holdersText(holders);
    const tone = isNormal(holders) ? (names.indexOf(text) % 2 === 0 ? "a" : "b") : holders ? "bad" : "soft";
    return labeledBar(axis, relative(at_ms, changes[i + 1]?.at_ms ?? Infinity), tone, text);
  });
  return {
    label: name,
    value: changes.length > 1 ? `→ ${holdersText(changes.at(-1)?.holders)}` : "role",
    height: 20,
    shapes: spans.join(""),
  };
}

function eventLane(axis: TimeAxis, events: readonly { at_ms: number; text: string }[]): Lane {
  const clusters: { at_ms: number; first: number; last: number }[] = [];
  for (const [i, { at_ms }] of events.entries()) {
    const cluster = clusters.at(-1);
    if (cluster && axis.fraction(at_ms) - axis.fraction(cluster.at_ms) < LABEL_DISTANCE) cluster.last = i + 1;
    else clusters.push({ at_ms, first: i + 1, last: i + 1 });
  }
  const dots = events.map(
    ({ at_ms, text }) => `<circle class="fill-soft" cx="${axis.x(at_ms)}" cy="18" r="3"><title>${e(text)}</title></circle>`,
  );
  const labels = clusters.map(({ at_ms, first, last }) => {
    const text = first === last ? first : `${first}–${last}`;
    return `<text class="dim" x="${axis.x(at_ms)}" y="11" text-anchor="${anchorAt(axis, at_ms)}">${text}</text>`;
  });
  return { label: "Events", height: 22, shapes: [...dots, ...labels].join("") };
}

/** The first events and the last ones. */
function eventList(events: readonly { at_ms: number; text: string }[], unnumbered: number): string {
  const rows = events.map(({ at_ms, text }, i) => `<span>${i + 1}</span><span>${seconds(at_ms, 2)}</span><span>${e(text)}</span>`);
  const more = (count: number) => `<span></span><span></span><span class="soft">… ${count} more</span>`;
  const omitted = rows.length - EVENTS_LISTED_MAX;
  if (omitted > 1) rows.splice(EVENTS_LISTED_MAX / 2, omitted, more(omitted));
  return `<div class="events">${rows.join("")}${events.length === SHAPES_MAX && unnumbered > 0 ? more(unnumbered) : ""}</div>`;
}

const countLane = (axis: TimeAxis, label: string, tone: Tone, periods: readonly Period[]): Lane[] =>
  periods.length > 0 ? [{ label, value: String(periods.length), isBad: tone === "bad", ...strip(axis, tone, periods) }] : [];

const instant = (at_ms: number): Period => ({ from_ms: at_ms, to_ms: at_ms });

function clientLanes(axis: TimeAxis, { samples }: Series, workload: WorkloadProgress | undefined, relative: Relative): Lane[] {
  const periods = (isSuccess: boolean) =>
    samples.filter(({ error }) => (error === undefined) === isSuccess).map(({ start_ms, end_ms }) => relative(start_ms, end_ms));
  const successes = periods(true);
  const { slowest_ms, ...bars } = latencyBars(axis, successes);
  const latency = successes.length > 0 ? [{ label: "latency", value: `max ${format("recovery", slowest_ms)}`, ...bars }] : [];
  if (workload) return [...operationLanes(axis, workload), ...windowLanes(axis, workload), ...latency];
  const completions = successes.map(({ to_ms }) => instant(to_ms));
  return [...countLane(axis, "ok", "good", completions), ...countLane(axis, "failed", "doubt", periods(false)), ...latency];
}

/** A lane for each outcome. With several servers, what they acknowledged has a lane for each, which is how a split brain shows. */
function operationLanes(axis: TimeAxis, { history, anomalies }: WorkloadProgress): Lane[] {
  const culprits = new Map(
    anomalies.flatMap((anomaly) => culpritsOf(anomaly).map((each) => [each, ANOMALY_LABELS[anomaly.kind]] as const)),
  );
  const operations = history.filter((operation) => !operation.final || culprits.has(operation));
  // A compare-and-swap that has found another value got a valid response.
  const responded = ({ type, f, error }: ClientOperation) => type === "ok" || (type === "fail" && f === "cas" && error === undefined);
  const judged = operations.filter((operation) => responded(operation) || culprits.has(operation));
  const servers = new Set(judged.flatMap(({ node }) => node ?? []));
  const where = ({ node }: ClientOperation) => (node && servers.size > 1 && servers.size <= SERVERS_MAX ? ` on ${node}` : "");
  const lanes = [...groupBy(judged, (operation) => `${culprits.get(operation) ?? "ok"}${where(operation)}`)]
    .map(([label, members]) => ({
      label,
      members,
      server: members[0] ? where(members[0]) : "",
      isBad: members.some((each) => culprits.has(each)),
    }))
    .sort((a, b) => a.server.localeCompare(b.server) || Number(a.isBad) - Number(b.isBad));
  const unanswered = (type: ClientOperation["type"]) =>
    operations
      .filter((operation) => operation.type === type && !responded(operation) && !culprits.has(operation))
      .map(({ invoked_ms, completed_ms }) => ({ from_ms: invoked_ms, to_ms: completed_ms }));
  return [
    ...lanes.flatMap(({ label, members, isBad }) =>
      countLane(
        axis,
        label,
        isBad ? "bad" : "good",
        members.map(({ completed_ms }) => instant(completed_ms)),
      ),
    ),
    ...countLane(axis, "failed", "doubt", unanswered("fail")),
    ...countLane(axis, "unknown outcome", "unknown", unanswered("info")),
  ];
}

function windowLanes(axis: TimeAxis, { outage, lostWindow, anomalies }: WorkloadProgress): Lane[] {
  const lane = (label: string, tone: Tone, period: Period | undefined): Lane[] => {
    if (!period) return [];
    const shapes = `<rect class="fill-${tone}" ${axis.extent(period)} y="4" height="6" rx="1"/>`;
    return [{ label, value: format("recovery", period.to_ms - period.from_ms), isBad: tone === "bad", height: 14, shapes }];
  };
  return [
    ...lane("two primaries", "bad", anomalies.find(({ kind }) => kind === "two-primaries")?.period),
    ...lane("lost data (RPO)", "bad", lostWindow),
    ...lane("downtime (RTO)", "doubt", outage),
  ];
}

/** Probes run infrequently, so each result lasts until the next one. */
function probeLane(axis: TimeAxis, { name, samples }: Series, relative: Relative): Lane {
  const periods = samples.map(({ end_ms, error }, i) => ({ ...relative(end_ms, samples[i + 1]?.end_ms ?? Infinity), error }));
  const failures = periods.filter(({ error }) => error !== undefined);
  const { height, shapes } = strip(axis, "good", periods);
  const hasFailed = failures.some(({ to_ms }) => to_ms > axis.from_ms);
  const value = samples.at(-1)?.error ? "failing" : hasFailed ? "recovered" : "ok";
  return { label: name, value: samples.length > 0 ? value : "", height, shapes: shapes + strip(axis, "doubt", failures).shapes };
}
