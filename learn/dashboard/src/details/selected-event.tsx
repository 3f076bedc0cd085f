import { useEffect } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { componentOfStep } from "../state/trace.ts";
import { clockTime } from "../text/clock-time.ts";
import { eventSentence } from "../text/event-sentence.ts";
import { getDisplayName } from "../text/names.ts";

/** How long each component is highlighted while a trace is replayed. */
const STEP_MS = 700;

/** Renders the event selected on the timeline. A request also shows its trace. */
export function SelectedEvent() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const event = dashboard.event.value;
  const trace = dashboard.trace.value;

  // Highlights the components in the order of the trace, or all at once with
  // prefers-reduced-motion.
  useEffect(() => {
    if (!trace) return;
    const components = trace.steps.map((step) => componentOfStep(step, dashboard.table.peek()));
    if (matchMedia("(prefers-reduced-motion: reduce)").matches) {
      dashboard.marked.value = new Set(components.filter((component) => component !== undefined));
      return () => (dashboard.marked.value = new Set());
    }

    const stops = components.map((component, at) =>
      dashboard.deps.after(
        at * STEP_MS,
        () => (dashboard.marked.value = new Set(component && [component])),
      ),
    );
    stops.push(
      dashboard.deps.after(components.length * STEP_MS, () => (dashboard.marked.value = new Set())),
    );

    return () => {
      for (const stop of stops) stop();
      dashboard.marked.value = new Set();
    };
  }, [trace]);

  if (!event) return null;
  const first = trace?.steps[0]?.at ?? event.at;
  const totalMs = Math.max(1, (trace?.steps.at(-1)?.at ?? event.at) - first);

  return (
    <section class="selected-event">
      <button
        type="button"
        class="close"
        aria-label={texts.page.close}
        onClick={() => (dashboard.event.value = undefined)}
      >
        ✕
      </button>
      <p>
        <time>{clockTime(event.at, texts.locale)}</time>
        <strong>{eventSentence(event, texts)}</strong>
      </p>
      <button type="button" onClick={() => (dashboard.selectedTime.value = event.at)}>
        {texts.details.goThere}
      </button>
      {event.type === "request" && <h2>{texts.details.trace}</h2>}
      {event.type === "request" && !trace && <p class="note">{texts.details.traceWait}</p>}
      {trace && (
        <ol class="trace">
          {trace.steps.map((step, at) => {
            const component = componentOfStep(step, dashboard.table.value);
            const previous = trace.steps[at - 1];
            return (
              <li
                key={`${step.at} ${step.what} ${step.subject}`}
                data-marked={component !== undefined && dashboard.marked.value.has(component)}
              >
                <i style={{ marginLeft: `${((step.at - first) / totalMs) * 100}%` }} />
                <b>{previous ? `+${texts.duration(step.at - previous.at)}` : ""}</b>
                <span>
                  {getDisplayName(step.subject, texts)} {texts.steps[step.what]}
                  {step.node && <small> {step.node}</small>}
                </span>
              </li>
            );
          })}
        </ol>
      )}
    </section>
  );
}
