import type { ClusterEvent } from "@flotilla/recording";
import { useDashboard, useTexts } from "../state/context.ts";
import type { Selected } from "../state/dashboard.ts";
import { clockTime } from "../text/clock-time.ts";
import { eventSentence } from "../text/event-sentence.ts";
import { groupRepeats } from "./group-repeats.ts";
import { isAbout } from "./is-about.ts";

const LIMIT = 40;

/** Renders the selection's events, newest first. */
export function Events({ selected }: { selected: Selected }) {
  const dashboard = useDashboard();
  const texts = useTexts();
  void dashboard.eventsVersion.value; // subscribe to new events
  const until = dashboard.selectedTime.value ?? Number.POSITIVE_INFINITY;
  const events = dashboard.events.between(0, until + 1).filter((event) => isAbout(event, selected));
  return (
    <section>
      <h3>{texts.details.events}</h3>
      {events.length === 0 && (
        <p class="note">{dashboard.isLocked.value ? texts.page.locked : texts.details.noEvents}</p>
      )}
      <EventList events={events.slice(-LIMIT).reverse()} />
    </section>
  );
}

export function EventList({ events }: { events: readonly ClusterEvent[] }) {
  const dashboard = useDashboard();
  const texts = useTexts();
  return (
    <ol class="event-list">
      {groupRepeats(events, (each) => eventSentence(each, texts)).map(
        ({ item: event, sentence, count }, at) => (
          <li key={`${event.at} ${event.type} ${at}`}>
            <button type="button" onClick={() => (dashboard.event.value = event)}>
              <time>{clockTime(event.at, texts.locale)}</time> {sentence}
              {count > 1 && <small> ×{count}</small>}
            </button>
          </li>
        ),
      )}
    </ol>
  );
}
