import type { ClusterEvent } from "@flotilla/recording";
import { useDashboard, useTexts } from "../state/context.ts";
import { clockTime } from "../text/clock-time.ts";
import { buildEventRow } from "./marks.ts";

const ZOOM_FACTOR = 0.5;
/** The minimum time range of the slider. */
const SHORTEST_MS = 1000;
const ROWS_TO_STEP = ["faults", "processes", "elections"];
const isStep = (event: ClusterEvent) => ROWS_TO_STEP.includes(buildEventRow(event));

interface ControlsProps {
  isExpanded: boolean;
  goTo(at: number): void;
  zoom(factor: number): void;
  /** Returns the times at both ends of the axis. */
  shown(): [number, number];
}

/**
 * Renders the timeline's buttons, which provide keyboard access to everything that dragging does.
 */
export function Controls({ isExpanded, goTo, zoom, shown }: ControlsProps) {
  const dashboard = useDashboard();
  const { axis, playground, locale } = useTexts();
  void dashboard.eventsVersion.value; // new events move the end of the slider

  const selectedTime = dashboard.selectedTime.value;
  const now = dashboard.deps.now();
  const at = selectedTime ?? now;
  const compared = dashboard.comparedTime.value;
  // With an empty or very short history, the slider would have no steps and show the present at its
  // left end.
  const start = Math.min(dashboard.start.value || now, now - SHORTEST_MS);

  const step = (next: ClusterEvent | undefined) => {
    if (!next) return;
    dashboard.event.value = next;
    goTo(next.at);
  };

  return (
    <div class="controls">
      <button
        type="button"
        class="expand"
        aria-expanded={isExpanded}
        onClick={() => dashboard.layout.expandTimeline(!isExpanded)}
      >
        {axis.title}
      </button>
      <button
        type="button"
        class="live"
        aria-pressed={selectedTime === dashboard.end}
        onClick={() => (dashboard.selectedTime.value = dashboard.end)}
      >
        {dashboard.end !== undefined
          ? axis.toEnd
          : selectedTime === undefined
            ? axis.live
            : axis.backToLive}
      </button>
      <time>{selectedTime === undefined ? "" : clockTime(at, locale)}</time>
      <button
        type="button"
        title={axis.earlier}
        aria-label={axis.earlier}
        onClick={() => step(dashboard.events.between(0, at).findLast(isStep))}
      >
        ‹
      </button>
      <input
        type="range"
        aria-label={axis.moment}
        aria-valuetext={clockTime(at, locale)}
        min={start}
        max={now}
        step={10}
        value={at}
        onInput={(event) => goTo(Number(event.currentTarget.value))}
      />
      <button
        type="button"
        title={axis.later}
        aria-label={axis.later}
        onClick={() => step(dashboard.events.between(at + 1, now).find(isStep))}
      >
        ›
      </button>
      <button
        type="button"
        class="zoom"
        title={axis.farther}
        aria-label={axis.farther}
        onClick={() => zoom(1 / ZOOM_FACTOR)}
      >
        −
      </button>
      <button
        type="button"
        class="zoom"
        title={axis.closer}
        aria-label={axis.closer}
        onClick={() => zoom(ZOOM_FACTOR)}
      >
        +
      </button>
      {compared === undefined ? (
        <button type="button" onClick={() => (dashboard.comparedTime.value = at)}>
          {axis.compare}
        </button>
      ) : (
        <button
          type="button"
          aria-pressed="true"
          title={axis.endCompare}
          onClick={() => (dashboard.comparedTime.value = undefined)}
        >
          {axis.comparing(clockTime(compared, locale))} ✕
        </button>
      )}
      {selectedTime !== undefined && (
        <button type="button" onClick={() => dashboard.deps.copy(dashboard.deps.address.href())}>
          {axis.link}
        </button>
      )}
      {dashboard.end === undefined && <SaveLink shown={shown} />}
      {dashboard.deps.scenario?.link && (
        <button
          type="button"
          title={playground.linkHint}
          onClick={() => (dashboard.panel.value = "link")}
        >
          {playground.link}
        </button>
      )}
      {dashboard.thinned.value && <small>{axis.thinned}</small>}
      {isExpanded && selectedTime === dashboard.end && <small class="hint">{axis.hint}</small>}
    </div>
  );
}

/** Downloads the part of the history that the axis shows. */
function SaveLink({ shown }: Pick<ControlsProps, "shown">) {
  const dashboard = useDashboard();
  const { axis } = useTexts();
  return (
    <a
      download
      href="file"
      title={axis.saveHint}
      onClick={(event) => {
        const [from, to] = shown().map(Math.round);
        const path = `file?from=${from}&to=${to}`;
        if (!dashboard.deps.download) return void (event.currentTarget.href = path);
        event.preventDefault();
        void dashboard.deps.download(path);
      }}
    >
      {axis.save}
    </a>
  );
}
