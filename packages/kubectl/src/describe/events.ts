import type { Event } from "@flotilla/api";
import type { Description } from "./description.ts";

export function describeEvents(out: Description, events: readonly Event[]): void {
  if (events.length === 0) return out.line(0, "Events:", "<none>");
  out.line(0, "Events:");
  out.line(1, "Type", "Reason", "Age", "From", "Message");
  out.line(1, "----", "------", "----", "----", "-------");
  for (const event of [...events].sort((a, b) => getEventTimeMs(a) - getEventTimeMs(b))) {
    const { involvedObject, message = "", reportingComponent, source } = event;
    const text = message.trim();
    const field = involvedObject?.fieldPath;
    out.line(
      1,
      event.type,
      event.reason,
      lastSeen(event, (time) => out.since(time)),
      source?.component || reportingComponent,
      field ? `${field}: ${text}` : text,
    );
  }
}

/**
 * Formats an event's age: "5s", or "5s (x3 over 2m)".
 * @param since returns the age of a timestamp
 */
export function lastSeen(
  { eventTime, firstTimestamp, lastTimestamp, series, count = 0 }: Event,
  since: Description["since"],
): string {
  const first = since(eventTime || firstTimestamp);
  if (series) return `${since(series.lastObservedTime)} (x${series.count} over ${first})`;
  return count > 1 ? `${since(lastTimestamp)} (x${count} over ${first})` : first;
}

const getEventTimeMs = ({ lastTimestamp }: Event): number =>
  lastTimestamp ? Date.parse(lastTimestamp) : 0;
