// A watch event has no headers, so a trace reaches controllers, the scheduler and the kubelet
// through annotations of the object. This is an extension of Flotilla, which follows the proposal
// KEP-5915. docs/guides/monitoring.md has the rules.
import { parseRfc3339, rfc3339 } from "@flotilla/base";
import { areTooLarge } from "./validate.ts";

/** The span of the request that created the object or last changed its spec. */
export const TRACEPARENT = "tracing.k8s.io/traceparent";
/** The time of that request. */
export const TRACED_AT = "flotilla.dev/traced-at";

/**
 * Work on an object belongs to its last write for this long. Otherwise a pod that crashes after a
 * month would extend the old trace.
 */
const MAX_TRACE_MS = 5 * 60_000;

interface Annotated {
  metadata: { annotations?: Record<string, string> };
}

/**
 * Returns the traceparent of the object's last write, or undefined if that wasn't traced or is too
 * long ago.
 */
export function getTraceparent(
  { metadata: { annotations } }: Annotated,
  nowMs: number,
): string | undefined {
  // Users can write the annotations, so a time in the far future must not keep the object traced
  // until then.
  const distanceMs = Math.abs(nowMs - parseRfc3339(annotations?.[TRACED_AT] ?? ""));
  return distanceMs < MAX_TRACE_MS ? annotations?.[TRACEPARENT] : undefined;
}

/**
 * Records the span of a write in the object. If the write has none, this removes the record of an
 * earlier one.
 */
export function setTraceparent(
  { metadata }: Annotated,
  traceparent: string | undefined,
  nowMs: number,
): void {
  if (traceparent !== undefined) {
    const annotations = {
      ...metadata.annotations,
      [TRACEPARENT]: traceparent,
      [TRACED_AT]: rfc3339(nowMs),
    };
    // The object must stay valid, or all later updates would be rejected.
    if (!areTooLarge(annotations)) metadata.annotations = annotations;
  } else if (metadata.annotations?.[TRACED_AT] !== undefined) {
    const { [TRACEPARENT]: _, [TRACED_AT]: __, ...others } = metadata.annotations;
    if (Object.keys(others).length > 0) {
      metadata.annotations = others;
    } else {
      delete metadata.annotations;
    }
  }
}
