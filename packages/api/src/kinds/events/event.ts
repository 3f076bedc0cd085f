import { EventsV1 } from "./types.ts";
/**
 * events.k8s.io/v1 shows the same stored events as core/v1, but with newer names of fields.
 * `kubectl events` reads it.
 */

import { defineResource } from "../../define.ts";
import type { KubeObject } from "../../types.ts";
import { events as coreEvents } from "../core/event/definition.ts";
import {
  validateEvent,
  validateNewEvent,
  validateNewEventUpdate,
} from "../core/event/validation.ts";
import type { Event } from "../core/types.ts";

/** Names of fields in events.k8s.io/v1, each with its name in core/v1. */
const RENAMED: [string, string][] = [
  ["reportingController", "reportingComponent"],
  ["regarding", "involvedObject"],
  ["note", "message"],
  ["deprecatedSource", "source"],
  ["deprecatedFirstTimestamp", "firstTimestamp"],
  ["deprecatedLastTimestamp", "lastTimestamp"],
  ["deprecatedCount", "count"],
];

export const eventsV1 = defineResource(EventsV1, {
  shortNames: ["ev"],
  storage: {
    group: "",
    resource: "events",
    version: "v1",
    toStored: (obj) => ({ ...rename(obj, RENAMED), apiVersion: "v1" }),
    fromStored: (obj) => ({
      ...rename(
        obj,
        RENAMED.map(([a, b]) => [b, a]),
      ),
      apiVersion: "events.k8s.io/v1",
    }),
  },
  table: coreEvents.columns.map((column, index) => ({
    ...column,
    cell: (obj, nowMs) => coreEvents.row(rename(obj, RENAMED) as Event, nowMs)[index]!,
  })),
  strategy: {
    allowCreateOnUpdate: true,
    ignoresPropagation: true,
    isUncached: true,
    checksMetadata: "second",
    validate: (event, errors) => validateEvent(stored(event), errors, "reportingController"),
    validateCreate: (event, errors) => validateNewEvent(stored(event), errors),
    validateUpdate: (event, old, errors) =>
      validateNewEventUpdate(stored(event), stored(old), errors),
  },
  selectableFields: Object.fromEntries(
    Object.entries(coreEvents.selectableFields)
      .filter(([label]) => label !== "source")
      .map(([label, value]) => [
        label
          .replace("involvedObject", "regarding")
          .replace("reportingComponent", "reportingController"),
        (obj: KubeObject) => value(rename(obj, RENAMED) as Event),
      ]),
  ),
});

/** Returns the event with the field names of core/v1. Upstream's messages use these names, too. */
const stored = (event: KubeObject): Event => rename(event, RENAMED) as Event;

function rename(obj: KubeObject, names: [string, string][]): KubeObject {
  const result: KubeObject = { ...obj };
  for (const [from, to] of names) {
    if (result[from] === undefined) continue;
    result[to] = result[from];
    delete result[from];
  }
  return result;
}
