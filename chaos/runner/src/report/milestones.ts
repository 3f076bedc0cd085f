import { isDuration, METRICS, type MetricName } from "../measure/metrics.ts";
import { format } from "../measure/verdict.ts";
import { median } from "./figures.ts";
import { TimeAxis } from "./shapes.ts";

/** What was measured for one metric, in milliseconds. */
export interface Milestone {
  name: MetricName;
  /**
   * The values of all runs. The second list belongs to the report with which the first is compared.
   */
  values: readonly (readonly number[])[];
  limit?: number;
  /** The text at the end of the row. */
  note: string;
}

/** Above this ratio of longest to shortest time, the axis is logarithmic. */
const MAX_LINEAR = 25;
const TICKS_MS = [1, 10, 100, 1000, 10_000, 60_000, 600_000, 3_600_000];

/**
 * Draws a dot for each run and a line for the median, on one axis for all metrics. Counts are
 * omitted, and events that never happened only appear in the note.
 */
export function milestones(all: readonly Milestone[]): string {
  const times = all.filter(({ name }) => isDuration(name));
  // The axis includes the limits, to show the margin.
  const values = times
    .flatMap(({ values, limit }) => [...values.flat(), limit ?? 0])
    .filter((value) => Number.isFinite(value) && value > 0);
  if (values.length === 0) return "";

  const low = Math.min(...values);
  const high = Math.max(...values) * 1.05;
  const isLinear = high / low < MAX_LINEAR;
  const from = isLinear ? 0 : low * 0.8;

  const position = (value: number): string => {
    const within = Math.min(Math.max(value, from), high);
    const fraction = isLinear ? within / high : Math.log(within / from) / Math.log(high / from);
    return `${(fraction * 100).toFixed(2)}%`;
  };

  const rows = times.map(({ name, values, limit, note }) => {
    const marks = values.flatMap((each, i) => {
      const style = i === 1 ? ' class="b"' : "";
      const observed = each.filter(Number.isFinite);
      const dots = observed.map(
        (value) => `<i${style} style="left:${position(value)}" title="${format(name, value)}"></i>`,
      );
      const medianValue = each.length > 0 ? median(each) : Number.POSITIVE_INFINITY;
      return Number.isFinite(medianValue)
        ? [...dots, `<u${style} style="left:${position(medianValue)}"></u>`]
        : dots;
    });

    const line =
      limit !== undefined
        ? `<s style="left:${position(limit)}" title="limit ${format(name, limit)}"></s>`
        : "";
    return `<div class="row"><span>${METRICS[name]}</span><div class="track">${line}${marks.join("")}</div><span>${note}</span></div>`;
  });

  const round = new TimeAxis(0, high).ticks().atMs.filter((_, i) => i % 2 === 0);
  const ticks = isLinear ? round : TICKS_MS.filter((tick) => tick >= from && tick <= high);
  const axis = ticks.map(
    (tick) =>
      `<em style="left:${position(tick)}">${format("recovery", tick).replace(".0 ", " ")}</em>`,
  );
  return `${rows.join("")}<div class="row" style="border:0"><span></span><div class="track">${axis.join("")}</div><span></span></div>`;
}
