import { type Condition, type Event, findCondition, type KubeObject } from "@flotilla/api";
import type { Evidence } from "./rule.ts";
import { eventTimeMs, formatRef } from "./snapshot.ts";

type WithConditions = KubeObject & { status?: { conditions?: readonly Condition[] } };

/** Returns a condition of the object as evidence, or nothing if it doesn't have it. */
export function citeCondition(object: KubeObject, type: string): Evidence[] {
  const condition = findCondition((object as WithConditions).status?.conditions, type);
  if (!condition) return [];
  const { status, reason, message, lastTransitionTime } = condition;
  const text = [status, reason, message].filter(Boolean).join(", ");
  return [
    {
      kind: "condition",
      of: formatRef(object),
      name: type,
      text,
      ...(lastTransitionTime && { atMs: Date.parse(lastTransitionTime) }),
    },
  ];
}

export const citeEvent = (event: Event): Evidence => ({
  kind: "event",
  of: `${event.involvedObject.kind?.toLowerCase()}/${event.involvedObject.name}`,
  name: event.reason ?? "",
  text: event.message ?? "",
  atMs: eventTimeMs(event),
});

/**
 * Returns evidence that quotes the value of an object's field.
 * @param value a string, or any value to render as JSON
 */
export const citeField = (object: KubeObject, path: string, value: unknown): Evidence => ({
  kind: "field",
  of: formatRef(object),
  name: path,
  text: typeof value === "string" ? value : JSON.stringify(value),
});

/** Lists a few names and counts the others: "a, b, c (+4)". */
export function names(list: readonly string[], maxShown = 4): string {
  const shown = list.slice(0, maxShown).join(", ");
  return list.length > maxShown ? `${shown} (+${list.length - maxShown})` : shown;
}
