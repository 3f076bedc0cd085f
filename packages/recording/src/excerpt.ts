import type { History, Trace } from "./dashboard-api.ts";
import type { Entry, Key } from "./entries.ts";
import type { ClusterEvent } from "./events.ts";
import { changeTable, type Frame, fullFrame } from "./frame.ts";
import { TRACE_MS, traceRequest } from "./trace.ts";

/** A version of an object, valid from this timestamp on. */
export interface ObjectVersion {
  at: number;
  key: string;
  /** The object, or null if it was deleted. */
  object: unknown;
}

/** A time range of a recording. It fits into one file, which can be viewed without a cluster. */
export interface Excerpt {
  from: number;
  to: number;
  /** The frames, in order of time. The first one is the full table at `from`. */
  frames: Frame[];
  events: ClusterEvent[];
  /** Whether events of the least important rows were left out. */
  thinned: boolean;
  /**
   * The versions of objects, in order of time. Objects that already existed at `from` are included.
   */
  objects: ObjectVersion[];
}

/** Historical queries, implemented by recordings and excerpts. */
export interface Past {
  history(from: number, to: number): Promise<History>;
  table(at: number): Promise<Frame>;
}

/**
 * Returns the full table at a timestamp. Earlier timestamps are clamped to the first frame.
 * @param frames in order of time, the first one full
 */
export function tableAt(frames: Iterable<Frame>, at: number): Frame {
  const table = new Map<Key, Entry>();
  let last = at;
  for (const frame of frames) {
    if (frame.at > at && table.size > 0) break;
    changeTable(table, frame);
    last = frame.at;
  }
  return fullFrame(table, Math.max(at, last));
}

/** Returns an object as it was at a timestamp, or undefined if it didn't exist. */
export function objectAt(versions: readonly ObjectVersion[], key: string, at: number): unknown {
  return (
    versions.findLast((version) => version.key === key && version.at <= at)?.object ?? undefined
  );
}

/**
 * Finds what the request with this audit ID caused. Returns undefined if the request isn't
 * recorded.
 */
export async function findTrace(past: Past, id: string, now: number): Promise<Trace | undefined> {
  const { events } = await past.history(0, now);
  const request = events.find((event) => event.type === "request" && event.id === id);
  if (request?.type !== "request") return undefined;
  const from = request.at - request.durationMs;
  const after = await past.history(from, from + TRACE_MS);
  return traceRequest(request, after.events, changeTable(new Map(), await past.table(request.at)));
}
