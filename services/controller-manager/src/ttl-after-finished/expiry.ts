import type { Job } from "@flotilla/api";

/**
 * Returns when a finished Job must be deleted, in milliseconds since the epoch. Returns undefined
 * if it is running or has no TTL.
 */
export function expiryMs({ metadata, spec, status }: Job): number | undefined {
  const ttlSeconds = spec?.ttlSecondsAfterFinished;
  const end = status?.conditions?.find(
    (each) => (each.type === "Complete" || each.type === "Failed") && each.status === "True",
  );
  if (ttlSeconds === undefined || !end?.lastTransitionTime || metadata.deletionTimestamp) {
    return undefined;
  }
  return Date.parse(end.lastTransitionTime) + ttlSeconds * 1000;
}
