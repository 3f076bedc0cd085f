import { column, defineResource, nameColumn, wideColumn } from "../../../define.ts";
import { formatAge } from "../../../duration.ts";
import { type Event, Events } from "../types.ts";
import { validateEvent } from "./validation.ts";

export const events = defineResource(Events, {
  shortNames: ["ev"],
  table: [
    column("Last Seen", lastSeen),
    column("Type", (event) => event.type ?? ""),
    column("Reason", (event) => event.reason ?? ""),
    column("Object", (event) => target(event)),
    wideColumn("Subobject", (event) => event.involvedObject?.fieldPath ?? ""),
    wideColumn("Source", source),
    column("Message", (event) => (event.message ?? "").trim()),
    wideColumn("First Seen", (event, nowMs) => formatAge(firstSeen(event), nowMs)),
    wideColumn("Count", (event) => (event.series ? (event.series.count ?? 0) : event.count || 1)),
    { ...nameColumn<Event>(), priority: 1 },
  ],
  defaults(event) {
    event.reportingComponent ??= "";
    event.reportingInstance ??= "";
  },
  strategy: {
    allowCreateOnUpdate: true,
    ignoresPropagation: true,
    isUncached: true,
    checksMetadata: "last",
    validate: (event, errors) => validateEvent(event, errors),
  },
  selectableFields: {
    "involvedObject.kind": (event) => event.involvedObject?.kind ?? "",
    "involvedObject.namespace": (event) => event.involvedObject?.namespace ?? "",
    "involvedObject.name": (event) => event.involvedObject?.name ?? "",
    "involvedObject.uid": (event) => event.involvedObject?.uid ?? "",
    "involvedObject.apiVersion": (event) => event.involvedObject?.apiVersion ?? "",
    "involvedObject.resourceVersion": (event) => event.involvedObject?.resourceVersion ?? "",
    "involvedObject.fieldPath": (event) => event.involvedObject?.fieldPath ?? "",
    reason: (event) => event.reason ?? "",
    reportingComponent: (event) => event.reportingComponent ?? "",
    source: (event) => event.source?.component || event.reportingComponent || "",
    type: (event) => event.type ?? "",
  },
});

/** Returns when the event was first seen, or undefined if neither timestamp is set. */
const firstSeen = (event: Event): string | undefined => event.firstTimestamp ?? event.eventTime;

function lastSeen(event: Event, nowMs: number): string {
  return formatAge(
    event.series ? event.series.lastObservedTime : (event.lastTimestamp ?? firstSeen(event)),
    nowMs,
  );
}

function target({ involvedObject: { kind = "", name = "" } = {} }: Event): string {
  return name === "" ? kind.toLowerCase() : `${kind.toLowerCase()}/${name}`;
}

function source({
  source: { component, host } = {},
  reportingComponent,
  reportingInstance,
}: Event): string {
  const instance = host || reportingInstance;
  return `${component || reportingComponent || ""}${instance ? `, ${instance}` : ""}`;
}
