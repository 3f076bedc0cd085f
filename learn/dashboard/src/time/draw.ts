import type { Trace } from "@flotilla/recording";
import { clockTime, shortTime } from "../text/clock-time.ts";
import type { Texts } from "../text/en.ts";
import { type Mark, ROWS, rowOfStep } from "./marks.ts";
import { getHead, getTicks, toX, type View } from "./scale.ts";

export const RULER_PX = 20;
const CHAR_WIDTH_PX = 6;
const BAR_PX = 3;

export interface AxisScene {
  view: View;
  rowPx: number;
  marks: readonly Mark[];
  selectedEvent?: Mark["event"];
  trace?: Trace;
  /** The time with which the selected time is compared. */
  compared?: number;
  now: number;
  texts: Texts;
}
type Colors = Record<
  "ink" | "soft" | "line" | "faint" | "fault" | "flag" | "blue" | "surface",
  string
>;

/** Draws the timeline. Stateless: all positions are derived from the view. */
export function drawAxis(canvas: HTMLCanvasElement, scene: AxisScene): void {
  const { view, rowPx, marks, now, compared } = scene;
  const context = canvas.getContext("2d");
  if (!context) return;
  const height = RULER_PX + ROWS.length * rowPx;
  const widthPx = Math.round(view.widthPx * devicePixelRatio);
  const heightPx = Math.round(height * devicePixelRatio);
  if (canvas.width !== widthPx || canvas.height !== heightPx) {
    Object.assign(canvas, { width: widthPx, height: heightPx });
  }
  context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
  context.clearRect(0, 0, view.widthPx, height);
  const style = getComputedStyle(canvas);
  context.font = `11px ${style.fontFamily}`;
  context.textBaseline = "middle";
  const color = (name: keyof Colors) => style.getPropertyValue(`--${name}`);
  const names = ["ink", "soft", "line", "faint", "fault", "flag", "blue", "surface"] as const;
  const colors = Object.fromEntries(names.map((name) => [name, color(name)])) as Colors;

  drawGrid(context, scene, colors, height);
  const labelEnds = new Map<string, number>();
  for (const tone of ["plain", "strong", "bad", "lead"] as const) {
    context.fillStyle = {
      plain: colors.soft,
      strong: colors.ink,
      bad: colors.fault,
      lead: colors.flag,
    }[tone];
    for (const mark of marks) {
      if (mark.tone === tone) drawMark(context, mark, scene, colors, labelEnds);
    }
  }
  if (scene.trace) drawTrace(context, scene.trace, scene, colors);
  const line = (x: number, fill: string, width: number) => {
    context.fillStyle = fill;
    context.fillRect(Math.round(x - width / 2), 0, width, height);
  };
  if (compared !== undefined) line(toX(view, compared), colors.blue, 1);
  if (view.at < now - 50) line(toX(view, now), colors.line, 1);
  line(getHead(view), colors.ink, 2);
}

function drawGrid(
  context: CanvasRenderingContext2D,
  { view, rowPx, texts }: AxisScene,
  colors: Colors,
  height: number,
): void {
  context.fillStyle = colors.faint;
  for (const at of ROWS.keys()) {
    context.fillRect(0, RULER_PX + (at + 1) * rowPx - 1, view.widthPx, 1);
  }
  for (const tick of getTicks(view)) {
    const x = Math.round(toX(view, tick));
    context.fillStyle = colors.faint;
    context.fillRect(x, RULER_PX - 4, 1, height);
    context.fillStyle = colors.soft;
    const label =
      tick % 1000 === 0 ? shortTime(tick, texts.locale) : clockTime(tick, texts.locale).slice(3);
    if (x + 4 + label.length * CHAR_WIDTH_PX <= view.widthPx) {
      context.fillText(label, x + 4, RULER_PX / 2);
    }
  }
}

function drawMark(
  context: CanvasRenderingContext2D,
  mark: Mark,
  scene: AxisScene,
  colors: Colors,
  labelEnds: Map<string, number>,
): void {
  const { view, rowPx } = scene;
  const x = toX(view, mark.at);
  const end =
    mark.until === undefined ? x + 2 : Math.max(x + 2, toX(view, Math.min(mark.until, scene.now)));
  if (end < 0 || x > view.widthPx) return;

  const bottom = RULER_PX + (ROWS.indexOf(mark.row) + 1) * rowPx - 1;
  // Bars are thin, to leave space for labels above them.
  const height = mark.until === undefined ? Math.max(2, (rowPx - 3) * mark.height) : BAR_PX;
  context.fillRect(
    Math.max(x, -1),
    bottom - height,
    Math.min(end, view.widthPx + 1) - Math.max(x, -1),
    height,
  );
  if (mark.event === scene.selectedEvent) {
    context.strokeStyle = colors.blue;
    context.lineWidth = 2;
    context.strokeRect(x - 3, bottom - height - 2, end - x + 6, height + 4);
  }

  const start = Math.max(x, 0) + 4;
  if (!mark.label || start < (labelEnds.get(mark.row) ?? 0)) return;

  const fill = context.fillStyle;
  context.fillStyle = colors.ink;
  context.fillText(mark.label, start, bottom - rowPx / 2);
  context.fillStyle = fill;
  labelEnds.set(mark.row, start + mark.label.length * CHAR_WIDTH_PX + 6);
}

/** Connects the steps of a trace across rows. */
function drawTrace(
  context: CanvasRenderingContext2D,
  { steps }: Trace,
  { view, rowPx, texts }: AxisScene,
  colors: Colors,
): void {
  const points = steps.map((step) => ({
    x: toX(view, step.at),
    y: RULER_PX + (ROWS.indexOf(rowOfStep(step)) + 0.5) * rowPx,
    at: step.at,
  }));
  context.strokeStyle = context.fillStyle = colors.blue;
  context.lineWidth = 1.5;
  context.beginPath();
  for (const { x, y } of points) context.lineTo(x, y);
  context.stroke();
  let free = Number.NEGATIVE_INFINITY;
  points.forEach(({ x, y, at }, index) => {
    context.beginPath();
    context.arc(x, y, 3.5, 0, 7);
    context.fill();
    const previous = points[index - 1];
    const label = previous ? `+${texts.duration(at - previous.at)}` : "";
    if (label && x > free) {
      context.fillText(label, x + 6, y);
      free = x + label.length * CHAR_WIDTH_PX + 10;
    }
  });
}
