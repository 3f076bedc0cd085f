import type { KubeObject } from "@flotilla/api";
import type { Acknowledged, StaleRead } from "../load/user.ts";
import { type ObjectHistory, parseObject } from "../world/object-history.ts";

/**
 * Checks that nothing acknowledged is lost: each confirmed write is in the history at its revision,
 * each confirmed deletion has removed the object in the end, and later reads through any API server
 * have shown the write.
 */
export function checkAcknowledged(
  written: ObjectHistory,
  acknowledged: readonly Acknowledged[],
  stale: readonly StaleRead[],
): string | undefined {
  const [old] = stale;
  if (old) return `${old.user} ${old.what} at revision ${old.written}, and then read ${old.read}`;

  // A Service is written together with the records of its addresses and ports, so a revision can
  // have several events.
  const byRevision = Map.groupBy(
    written.history.filter(({ type }) => type === "put"),
    ({ mod }) => mod,
  );
  for (const one of acknowledged) {
    if (one.kind === "deleted") continue;
    const events = byRevision.get(one.revision) ?? [];
    if (!events.some((event) => parseObject<KubeObject>(event).metadata?.uid === one.uid)) {
      return `${one.user} ${one.what}, which was confirmed at revision ${one.revision} but is not there`;
    }
  }

  const deleted = new Map(
    acknowledged.flatMap((one) => (one.kind === "deleted" ? [[one.uid, one] as const] : [])),
  );
  const resources = ["deployments", "statefulsets", "jobs", "pods", "services"];
  for (const { metadata } of resources.flatMap((resource) => written.objects(resource))) {
    const one = deleted.get(metadata.uid!);
    if (one) {
      return `${one.user} ${one.what}, which was confirmed, but ${metadata.name} is still there`;
    }
  }
  return undefined;
}
