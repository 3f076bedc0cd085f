/** Validates events. events.k8s.io has stricter rules for new events than core/v1 (KEP-383). */
import type { FieldErrors } from "../../../field-error.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { byteLength, qualifiedNameErrors } from "../../../names.ts";
import { immutable, immutableStruct } from "../../../validation/common.ts";
import type { Event } from "../types.ts";

const MAX_INSTANCE = 128;
const MAX_ACTION = 128;
const MAX_REASON = 128;
const MAX_NOTE = 1024;
const OTHER_NAMESPACE = "does not match event.namespace";
const UNSET = "needs to be unset";

/**
 * Validates the rules of both APIs. An event with an eventTime was written for events.k8s.io and
 * must obey its rules everywhere.
 * @param controllerField what the API calls the controller that reports the event
 */
export function validateEvent(
  event: Event,
  errors: FieldErrors,
  controllerField = "reportingComponent",
): void {
  const { namespace = "" } = event.involvedObject ?? {};
  if (event.eventTime === undefined) {
    if (event.metadata.namespace !== (namespace || "default")) {
      errors.invalid("involvedObject.namespace", namespace, OTHER_NAMESPACE);
    }
    return;
  }

  if (
    namespace === "" &&
    event.metadata.namespace !== "default" &&
    event.metadata.namespace !== "kube-system"
  ) {
    errors.invalid("involvedObject.namespace", namespace, OTHER_NAMESPACE);
  }

  const {
    reportingComponent: controller = "",
    reportingInstance: instance = "",
    action = "",
    reason = "",
    message = "",
  } = event;
  if (controller === "") errors.required(controllerField);
  errors.invalidEach(controllerField, controller, qualifiedNameErrors(controller));
  requireUpTo("reportingInstance", instance, MAX_INSTANCE, errors);
  requireUpTo("action", action, MAX_ACTION, errors);
  requireUpTo("reason", reason, MAX_REASON, errors);
  if (byteLength(message) > MAX_NOTE) {
    errors.invalid("message", "", `can have at most ${MAX_NOTE} characters`);
  }
}

function requireUpTo(field: string, text: string, max: number, errors: FieldErrors): void {
  if (text === "") errors.required(field);
  if (byteLength(text) > max) errors.invalid(field, "", `can have at most ${max} characters`);
}

/**
 * Validates events that are created through events.k8s.io. They must not use the deprecated fields.
 */
export function validateNewEvent(event: Event, errors: FieldErrors): void {
  validateSeries(event, errors);
  if (event.eventTime === undefined) errors.required("eventTime");
  if (event.type !== "Normal" && event.type !== "Warning") {
    errors.invalid("type", "", `has invalid value: ${event.type ?? ""}`);
  }
  for (const name of ["firstTimestamp", "lastTimestamp", "count"] as const) {
    if (event[name]) errors.invalid(name, "", UNSET);
  }
  if (event.source?.component || event.source?.host) errors.invalid("source", "", UNSET);
}

function validateSeries({ series }: Event, errors: FieldErrors): void {
  if (!series) return;
  if ((series.count ?? 0) < 2) errors.invalid("series.count", "", "should be at least 2");
  if (series.lastObservedTime === undefined) errors.required("series.lastObservedTime");
}

/** Immutable fields, each with the value that errors show if it is unset, or with its type. */
const IMMUTABLE_FIELDS = {
  involvedObject: { type: "core/v1.ObjectReference" },
  reason: "",
  message: "",
  source: { type: "core/v1.EventSource" },
  firstTimestamp: null,
  lastTimestamp: null,
  count: 0,
  type: "",
  eventTime: null,
  action: "",
  related: { type: "core/v1.ObjectReference" },
} as const;

/** Validates an update through events.k8s.io, which can only change the series of an event. */
export function validateNewEventUpdate(event: Event, old: Event, errors: FieldErrors): void {
  if (!jsonEqual(event.series, old.series)) validateSeries(event, errors);
  for (const [name, shown] of Object.entries(IMMUTABLE_FIELDS)) {
    const value = event[name as keyof Event];
    const before = old[name as keyof Event];
    if (typeof shown === "object" && shown !== null) {
      immutableStruct(shown.type, name, value as object | undefined, before, errors);
    } else {
      immutable(name, value ?? shown, before ?? shown, errors);
    }
  }
  immutable(
    "reportingController",
    event.reportingComponent ?? "",
    old.reportingComponent ?? "",
    errors,
  );
  immutable(
    "reportingInstance",
    event.reportingInstance ?? "",
    old.reportingInstance ?? "",
    errors,
  );
}
