// The timeline scrolls under a fixed playhead, which marks the displayed time. Later times are to
// its right.

export interface View {
  /** The time at the playhead. */
  at: number;
  /** Time from the left to the right end. */
  spanMs: number;
  widthPx: number;
}

const PLAYHEAD_FRACTION = 0.9;
const SHORTEST_MS = 500;
const LONGEST_MS = 24 * 3_600_000;

export const getHead = ({ widthPx }: View): number => Math.round(widthPx * PLAYHEAD_FRACTION);
export const toX = (view: View, at: number): number =>
  getHead(view) + ((at - view.at) / view.spanMs) * view.widthPx;
export const toTime = (view: View, x: number): number =>
  view.at + ((x - getHead(view)) / view.widthPx) * view.spanMs;
export const zoomSpan = (spanMs: number, factor: number): number =>
  Math.min(LONGEST_MS, Math.max(SHORTEST_MS, spanMs * factor));

const STEPS_MS = [
  50, 100, 200, 500, 1000, 2000, 5000, 10_000, 15_000, 30_000, 60_000, 120_000, 300_000, 600_000,
  1_800_000, 3_600_000, 10_800_000,
];
const TICK_PX = 90;

/** Returns round timestamps for the axis labels. */
export function getTicks(view: View): number[] {
  const minStep = (view.spanMs / view.widthPx) * TICK_PX;
  const step = STEPS_MS.find((candidate) => candidate >= minStep) ?? STEPS_MS.at(-1)!;
  const first = Math.ceil(toTime(view, 0) / step) * step;
  return Array.from(
    { length: Math.max(0, Math.floor((toTime(view, view.widthPx) - first) / step) + 1) },
    (_, at) => first + at * step,
  );
}
