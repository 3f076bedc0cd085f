import type { EventRecorder } from "@flotilla/client";

/**
 * An Event to record about an object. Plans return these instead of recording them, so that they
 * stay free of side effects.
 */
export interface PendingEvent {
  type: "Normal" | "Warning";
  reason: string;
  message: string;
}

export const normal = (reason: string, message: string): PendingEvent => ({
  type: "Normal",
  reason,
  message,
});
export const warning = (reason: string, message: string): PendingEvent => ({
  type: "Warning",
  reason,
  message,
});

export function record(
  recorder: EventRecorder,
  object: { metadata: object },
  events: Iterable<PendingEvent>,
): void {
  for (const { type, reason, message } of events) recorder.event(object, type, reason, message);
}
