import type { Call } from "../request/call.ts";

/**
 * The more objects a list reads, the more seats it takes, as upstream
 * (flowcontrol/request/width.go).
 */
const OBJECTS_PER_SEAT = 100;
const MAX_SEATS = 10;

/**
 * Returns how many seats a request takes.
 * @param count returns how many objects the resource has
 */
export function computeSeats(call: Call, count: () => number): number {
  if (call.info.verb !== "list") return 1;
  const limit = Number(call.query.get("limit") ?? 0);
  const all = count();
  // A list with a selector reads all objects, even if it returns only a few. Without one it reads
  // only the requested page.
  const filtered = call.query.has("labelSelector") || call.query.has("fieldSelector");
  const read = limit > 0 && !filtered ? Math.min(limit, all) : all;
  return Math.max(1, Math.min(MAX_SEATS, Math.ceil(read / OBJECTS_PER_SEAT)));
}
