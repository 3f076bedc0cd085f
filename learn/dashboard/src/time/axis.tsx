import { effect, untracked } from "@preact/signals";
import type { RefObject } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { useMedia } from "../layout/use-media.ts";
import { useDashboard, useSettings, useTexts } from "../state/context.ts";
import type { Dashboard } from "../state/dashboard.ts";
import { eventSentence } from "../text/event-sentence.ts";
import { Controls } from "./controls.tsx";
import { drawAxis, RULER_PX } from "./draw.ts";
import { buildMarks, type Mark, markNear, ROWS } from "./marks.ts";
import { toTime, type View, zoomSpan } from "./scale.ts";

const INITIAL_SPAN_MS = 60_000;
/** Hit radius of a mark. */
const HIT_RADIUS_PX = 7;
/** Pointer movement below this is a click, not a drag. */
const CLICK_PX = 4;
/** Redraw interval of the live timeline, and the same with prefers-reduced-motion. */
const SMOOTH_MS = 60;
const REDUCED_MOTION_MS = 1000;

interface Size {
  widthPx: number;
  rowPx: number;
}

/** The visible time range. */
interface Timeline extends Size {
  spanMs: number;
  now(): number;
  view(): View;
  marks(): Mark[];
  /** Sets the dashboard's displayed time. */
  goTo(at: number): void;
}

function createTimeline(dashboard: Dashboard, spanMs: number, size: Size): Timeline {
  const now = () => dashboard.deps.now();
  const view = (): View => ({
    at: dashboard.selectedTime.peek() ?? now(),
    spanMs,
    widthPx: size.widthPx,
  });
  return {
    ...size,
    spanMs,
    now,
    view,
    marks: () =>
      buildMarks(
        dashboard.events.between(toTime(view(), 0) - spanMs, toTime(view(), size.widthPx) + 1),
      ),
    goTo(at) {
      dashboard.selectedTime.value =
        at >= now() - 20 ? dashboard.end : Math.max(at, dashboard.start.peek());
    },
  };
}

/** Renders the timeline. Dragging it changes the displayed time. */
export function Axis() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const canvas = useRef<HTMLCanvasElement>(null);
  const [spanMs, setSpan] = useState(INITIAL_SPAN_MS);
  const isExpanded = useIsExpanded();
  const size = useSize(canvas);

  const timeline = createTimeline(dashboard, spanMs, size);
  const { view, goTo, now } = timeline;
  const zoom = (factor: number) => setSpan(zoomSpan(spanMs, factor));

  useDrawing(canvas, timeline, size, isExpanded);
  useEffect(
    () => dashboard.loadSince(toTime(view(), 0) - spanMs),
    [spanMs, dashboard.selectedTime.value],
  );

  return (
    <section class="axis" aria-label={texts.axis.title} data-expanded={isExpanded}>
      <Controls
        isExpanded={isExpanded}
        goTo={goTo}
        zoom={zoom}
        shown={() => [toTime(view(), 0), Math.min(now(), toTime(view(), size.widthPx))]}
      />
      <div class="timeline-rows" hidden={!isExpanded}>
        <ol class="rows" style={{ lineHeight: `${size.rowPx}px`, paddingTop: `${RULER_PX}px` }}>
          {ROWS.map((row) => (
            <li key={row}>{texts.axis.rows[row]}</li>
          ))}
        </ol>
        <Canvas canvas={canvas} timeline={timeline} zoom={zoom} />
      </div>
    </section>
  );
}

/** Replaces the timeline during a drill. */
export function LockedAxis() {
  const { axis, page } = useTexts();
  return (
    <section class="axis" aria-label={axis.title}>
      <p class="note locked">
        <b>{axis.title}</b> {page.locked}
      </p>
    </section>
  );
}

/**
 * Returns whether the timeline is expanded. Unless the user has chosen, the timeline only takes
 * space that the cluster and the terminal don't need, or is shown for a past time.
 */
function useIsExpanded(): boolean {
  const { layout, terminals, selectedTime } = useDashboard();
  const hasTerminal = terminals.value.length > 0;
  const hasSpace = useMedia(`(min-width: 901px) and (min-height: ${hasTerminal ? 1000 : 740}px)`);
  return (
    layout.isTimelineExpanded.value ??
    (hasSpace || (selectedTime.value !== undefined && !hasTerminal))
  );
}

/** Follows the size of the canvas, and chooses the height of its rows. */
function useSize(canvas: RefObject<HTMLCanvasElement | null>): Size {
  const [size, setSize] = useState<Size>({ widthPx: 800, rowPx: 16 });
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      const widthPx = entry?.contentRect.width;
      if (!widthPx) return; // the timeline is collapsed
      setSize({ widthPx, rowPx: innerHeight < 700 || widthPx < 500 ? 14 : 16 });
    });
    const parent = canvas.current?.parentElement;
    if (parent) observer.observe(parent);
    return () => observer.disconnect();
  }, []);
  return size;
}

/**
 * Redraws the timeline on every change.
 * @param size keeps its identity until the size changes
 */
function useDrawing(
  canvas: RefObject<HTMLCanvasElement | null>,
  { spanMs, now, marks }: Timeline,
  size: Size,
  isExpanded: boolean,
): void {
  const dashboard = useDashboard();
  const texts = useTexts();
  const theme = useSettings().theme.value;
  const isDark = useMedia("(prefers-color-scheme: dark)");

  useEffect(() => {
    if (!isExpanded) return;
    const draw = () => {
      const selectedEvent = dashboard.event.value;
      const trace = dashboard.trace.value;
      const compared = dashboard.comparedTime.value;
      void dashboard.eventsVersion.value; // subscribe to new events
      if (!canvas.current) return;

      drawAxis(canvas.current, {
        view: { at: dashboard.selectedTime.value ?? now(), spanMs, widthPx: size.widthPx },
        rowPx: size.rowPx,
        marks: marks(),
        now: now(),
        texts,
        ...(selectedEvent && { selectedEvent }),
        ...(trace && { trace }),
        ...(compared !== undefined && { compared }),
      });
    };

    const stop = effect(draw);

    // The live timeline also scrolls by itself: one pixel at a time, with a capped frame rate.
    const pauseMs = matchMedia("(prefers-reduced-motion: reduce)").matches
      ? REDUCED_MOTION_MS
      : Math.max(SMOOTH_MS, spanMs / size.widthPx);
    let cancel = () => {};
    const move = () => {
      if (dashboard.selectedTime.peek() === undefined && !document.hidden) untracked(draw);
      cancel = dashboard.deps.after(pauseMs, move);
    };
    move();

    return () => {
      stop();
      cancel();
    };
  }, [spanMs, size, texts, theme, isDark, isExpanded]);
}

interface CanvasProps {
  canvas: RefObject<HTMLCanvasElement | null>;
  timeline: Timeline;
  zoom(factor: number): void;
}

/** Renders the canvas and its pointer handlers. */
function Canvas({ canvas, timeline, zoom }: CanvasProps) {
  const { spanMs, widthPx, rowPx, view, marks, goTo } = timeline;
  const dashboard = useDashboard();
  const texts = useTexts();
  const [tip, setTip] = useState<TipProps>();
  const drag = useRef<{ x: number; at: number; moved: boolean } | undefined>(undefined);

  const markAt = (event: MouseEvent) => {
    const row = ROWS[Math.floor((event.offsetY - RULER_PX) / rowPx)];
    return (
      row &&
      markNear(marks(), row, toTime(view(), event.offsetX), (HIT_RADIUS_PX * spanMs) / widthPx)
    );
  };

  const move = (event: MouseEvent) => {
    const from = drag.current;
    if (from && (from.moved || Math.abs(event.offsetX - from.x) > CLICK_PX)) {
      from.moved = true;
      setTip(undefined);
      goTo(from.at - ((event.offsetX - from.x) / widthPx) * spanMs);
    } else if (!from) {
      const mark = markAt(event);
      setTip(
        mark && {
          x: event.offsetX,
          y: event.offsetY,
          widthPx,
          text: eventSentence(mark.event, texts),
        },
      );
    }
  };

  return (
    <div class="canvas" aria-hidden="true">
      <canvas
        ref={canvas}
        style={{ height: `${RULER_PX + ROWS.length * rowPx}px` }}
        onPointerDown={(event) => {
          drag.current = { x: event.offsetX, at: view().at, moved: false };
          event.currentTarget.setPointerCapture(event.pointerId);
        }}
        onPointerMove={move}
        onPointerUp={(event) => {
          if (!drag.current?.moved) dashboard.event.value = markAt(event)?.event;
          drag.current = undefined;
        }}
        onPointerCancel={() => {
          drag.current = undefined;
        }}
        onPointerLeave={() => setTip(undefined)}
        onWheel={(event) => {
          event.preventDefault();
          if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
            goTo(view().at + (event.deltaX / widthPx) * spanMs);
          } else {
            zoom(1.0015 ** event.deltaY);
          }
        }}
      />
      {tip && <Tip {...tip} />}
    </div>
  );
}

interface TipProps {
  x: number;
  y: number;
  widthPx: number;
  text: string;
}

/** Renders a tooltip, on the side with more space. */
function Tip({ x, y, widthPx, text }: TipProps) {
  const side = x > widthPx / 2 ? { right: `${widthPx - x + 10}px` } : { left: `${x + 10}px` };
  return (
    <span class="tip" style={{ ...side, top: `${y - 30}px` }}>
      {text}
    </span>
  );
}
