// The SVG shapes that make up the timeline. Their positions are percentages, so that text keeps its
// size at any width.
import type { Period } from "@flotilla/checkers";
import { escapeXml as e } from "./writers/escape.ts";

/** The time axis has this many steps, however long the run was. That bounds the size of a lane. */
const STEPS = 500;
/** About this many characters fit along the axis on a laptop. */
export const AXIS_CHARACTERS = 100;
const STRIP_HEIGHT = 14;
const LATENCY_HEIGHT = 42;

export type Tone = "good" | "bad" | "doubt" | "unknown" | "a" | "b" | "soft" | "text";

/**
 * Maps times, in milliseconds since the first fault, to positions. Times outside of the axis are
 * clamped to its ends.
 */
export class TimeAxis {
  readonly fromMs: number;
  readonly toMs: number;

  constructor(fromMs: number, toMs: number) {
    this.fromMs = fromMs;
    this.toMs = Math.max(toMs, fromMs + 1);
  }

  /** Returns the position of a time on the axis, from 0 to 1. */
  fraction(atMs: number): number {
    return Math.min(1, Math.max(0, (atMs - this.fromMs) / (this.toMs - this.fromMs)));
  }

  x(atMs: number): string {
    return percent(this.fraction(atMs));
  }

  /**
   * Returns the SVG attributes `x` and `width` for a period. The width has a minimum, so that even
   * an instant is visible.
   */
  extent({ fromMs, toMs }: Period): string {
    return `x="${this.x(fromMs)}" width="${percent(Math.max(1.5 / STEPS, this.fraction(toMs) - this.fraction(fromMs)))}"`;
  }

  step(atMs: number): number {
    return Math.min(STEPS - 1, Math.floor(this.fraction(atMs) * STEPS));
  }

  /** Returns the times of at most twelve tick marks, and the interval between them. */
  ticks(): { atMs: number[]; intervalMs: number } {
    const spanMs = this.toMs - this.fromMs;
    const intervalsMs = [0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600].map(
      (seconds) => seconds * 1000,
    );
    const intervalMs =
      intervalsMs.find((each) => spanMs / each <= 11) ??
      Math.ceil(spanMs / 11 / 3_600_000) * 3_600_000;
    const first = Math.ceil(this.fromMs / intervalMs);
    const count = Math.floor(this.toMs / intervalMs) - first + 1;
    return { atMs: Array.from({ length: count }, (_, i) => (first + i) * intervalMs), intervalMs };
  }
}

const percent = (fraction: number): string => `${(100 * fraction).toFixed(2)}%`;

export interface Lane {
  label: string;
  /** A count or a duration next to the label. */
  value?: string;
  isBad?: boolean;
  height: number;
  /** The lane's content, as SVG elements. */
  shapes: string;
}

export function laneHtml({ label, value = "", isBad, height, shapes }: Lane): string {
  const description = label
    ? `role="img" aria-label="${e(value ? `${label}: ${value}` : label)}"`
    : 'aria-hidden="true"';
  const heading = `<div><span title="${e(label)}">${e(label)}</span><small>${e(value)}</small></div>`;
  return `<div class="lane${isBad ? " bad" : ""}">${heading}<svg height="${height}" ${description}>${shapes}</svg></div>`;
}

const stretched = (height: number, tone: Tone, path: string): string =>
  `<svg viewBox="0 0 ${STEPS} ${height}" preserveAspectRatio="none"><path class="fill-${tone}" d="${path}"/></svg>`;

/** Marks the steps that any of the periods touches. */
export function strip(
  axis: TimeAxis,
  tone: Tone,
  periods: readonly Period[],
): Pick<Lane, "height" | "shapes"> {
  const isMarked = new Uint8Array(STEPS);
  for (const { fromMs, toMs } of periods) {
    if (toMs >= axis.fromMs) isMarked.fill(1, axis.step(fromMs), axis.step(toMs) + 1);
  }
  let path = "";
  for (let start = isMarked.indexOf(1); start >= 0;) {
    const gap = isMarked.indexOf(0, start);
    const end = gap < 0 ? STEPS : gap;
    path += `M${start} 0h${end - start}v${STRIP_HEIGHT}H${start}z`;
    start = isMarked.indexOf(1, end);
  }
  return { height: STRIP_HEIGHT, shapes: stretched(STRIP_HEIGHT, tone, path) };
}

/**
 * Draws a bar for the slowest of the requests that ended in each step, on a logarithmic scale with
 * a line at the highest power of ten.
 */
export function latencyBars(
  axis: TimeAxis,
  requests: readonly Period[],
): Pick<Lane, "height" | "shapes"> & { slowestMs: number } {
  const slowest = new Map<number, number>();
  for (const { fromMs, toMs } of requests) {
    if (toMs >= axis.fromMs) {
      slowest.set(axis.step(toMs), Math.max(slowest.get(axis.step(toMs)) ?? 0.1, toMs - fromMs));
    }
  }
  const slowestMs = Math.max(0, ...slowest.values());
  // The range is wide enough that jitter doesn't look like a spike.
  const low = Math.floor(Math.log10(Math.min(slowestMs || 1, ...slowest.values())) - 0.1);
  const high = Math.max(low + 2, Math.log10(slowestMs));
  const getHeight = (latencyMs: number) =>
    Math.max(1, Math.round((LATENCY_HEIGHT * (Math.log10(latencyMs) - low)) / (high - low)));
  const path = [...slowest]
    .map(([step, latencyMs]) => `M${step} ${LATENCY_HEIGHT}h1v-${getHeight(latencyMs)}h-1z`)
    .join("");
  const guideMs = 10 ** Math.floor(high);
  const y = LATENCY_HEIGHT - getHeight(guideMs) + 0.5;
  const labelY = y > 12 ? y - 3 : y + 11; // above the line, if there is room
  const labelText = guideMs >= 1000 ? `${guideMs / 1000} s` : `${guideMs} ms`;
  const label = `<text class="dim" x="100%" y="${labelY}" text-anchor="end">${labelText}</text>`;
  const scale = `<line class="guide" x2="100%" y1="${y}" y2="${y}"/>${label}`;
  return {
    height: LATENCY_HEIGHT,
    shapes: stretched(LATENCY_HEIGHT, "soft", path) + scale,
    slowestMs,
  };
}

/**
 * Draws a bar with its text inside, cut off where the bar ends. If only a few letters would remain,
 * the text is only shown as a tooltip.
 */
export function labeledBar(axis: TimeAxis, period: Period, tone: Tone, text: string): string {
  const fits =
    (axis.fraction(period.toMs) - axis.fraction(period.fromMs)) * AXIS_CHARACTERS >=
    Math.min(text.length, 7);
  const label = fits ? `<text class="inverse" x="5" y="14">${e(text)}</text>` : "";
  const bar = `<rect class="fill-${tone}" width="100%" height="100%" rx="2"/>${label}`;
  return `<svg ${axis.extent(period)}><title>${e(text)}</title>${bar}</svg>`;
}
