import type { Job } from "@flotilla/api";

/**
 * Returns when a finished Job must be deleted, in milliseconds since the epoch. Returns undefined if it is running or has no TTL.
 */
export function expiry_ms({ metadata, spec, status }: Job): number | undefined {
  const ttl_seconds = spec?.ttlSecondsAfterFinished;
  const end = status?.conditions?.find((each) => (each.type === "Complete" || each.type === "Failed") && each.status === "True");
  if (ttl_seconds === undefined || !end?.lastTransitionTime || metadata.deletionTimestamp) return undefined;
  return Date.parse(end.lastTransitionTime) + ttl_seconds * 1000;
}
