import { useEffect } from "preact/hooks";
import { usePage, useTexts } from "../state/context.ts";
import { partOf } from "../state/trace.ts";
import { clockTime } from "../text/clock-time.ts";
import { eventSentence } from "../text/event-sentence.ts";
import { nameOf } from "../text/names.ts";

/** How long each part is marked when a request's way is shown. */
const STEP_MS = 700;

/** The event that somebody clicked on the time axis. A request also shows its way through the parts. */
export function PickedEvent() {
  const page = usePage();
  const texts = useTexts();
  const event = page.event.value;
  const trace = page.trace.value;
  // Marks the parts one after the other, in the order in which the request passed them, or all at once for people who prefer less motion.
  useEffect(() => {
    if (!trace) return;
    const parts = trace.steps.map((step) => partOf(step, page.table.peek()));
    if (matchMedia("(prefers-reduced-motion: reduce)").matches) {
      page.marked.value = new Set(parts.filter((part) => part !== undefined));
      return () => (page.marked.value = new Set());
    }
    const stops = parts.map((part, at) => page.ports.after(at * STEP_MS, () => (page.marked.value = new Set(part && [part]))));
    stops.push(page.ports.after(parts.length * STEP_MS, () => (page.marked.value = new Set())));
    return () => {
      for (const stop of stops) stop();
      page.marked.value = new Set();
    };
  }, [trace]);
  if (!event) return null;
  const first = trace?.steps[0]?.at ?? event.at;
  const whole = Math.max(1, (trace?.steps.at(-1)?.at ?? event.at) - first);
  return (
    <section class="picked">
      <button type="button" class="close" aria-label={texts.page.close} onClick={() => (page.event.value = undefined)}>
        ✕
      </button>
      <p>
        <time>{clockTime(event.at, texts.locale)}</time>
        <strong>{eventSentence(event, texts)}</strong>
      </p>
      <button type="button" onClick={() => (page.moment.value = event.at)}>
        {texts.details.goThere}
      </button>
      {event.type === "request" && <h2>{texts.details.trace}</h2>}
      {event.type === "request" && !trace && <p class="note">{texts.details.traceWait}</p>}
      {trace && (
        <ol class="trace">
          {trace.steps.map((step, at) => {
            const part = partOf(step, page.table.value);
            return (
              <li key={`${step.at} ${step.what} ${step.subject}`} data-marked={part !== undefined && page.marked.value.has(part)}>
                <i style={{ marginLeft: `${((step.at - first) / whole) * 100}%` }} />
                <b>{at === 0 ? "" : `+${texts.duration(step.at - trace.steps[at - 1]!.at)}`}</b>
                <span>
                  {nameOf(step.subject, texts)} {texts.steps[step.what]}
                  {step.machine && <small> {step.machine}</small>}
                </span>
              </li>
            );
          })}
        </ol>
      )}
    </section>
  );
}
