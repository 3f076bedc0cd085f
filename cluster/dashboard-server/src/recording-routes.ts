import type { Clock } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { type Excerpt, findTrace, type LiveTable, type Recording } from "@flotilla/recording";
import { HtmlPage, NotFoundError, type RouteHandler } from "./http/handler.ts";

export interface RecordingRouteDeps {
  clock: Clock;
  live: LiveTable;
  recording: Recording;
  /** Embeds an excerpt of the recording in a standalone page. Returns the HTML. */
  save(excerpt: Excerpt): Promise<string>;
  /** Returns the name of the cluster. */
  cluster(): string;
}

/** The longest time range of an export. A longer export would be slow to create and to open. */
const MAX_FILE_MS = 3_600_000;

/** Routes that read the current state and the recording. */
export function recordingRoutes({
  clock,
  live,
  recording,
  save,
  cluster,
}: RecordingRouteDeps): Record<string, RouteHandler> {
  const time = (query: URLSearchParams, name: string, fallback: number): number => {
    const text = query.get(name);
    const value = text === null ? fallback : Number(text);
    if (!Number.isFinite(value)) throw new UsageError(`${name}=${text}: use Unix milliseconds`);
    return value;
  };
  return {
    "GET history": (query) =>
      recording.history(time(query, "from", 0), time(query, "to", clock.now())),
    "GET table": async (query) =>
      query.has("at") ? recording.table(time(query, "at", 0)) : live.full(clock.now()),
    "GET object": async (query) => {
      const key = query.get("key") ?? "";
      const object = await recording.object(key, time(query, "at", clock.now()));
      if (object === undefined) throw new NotFoundError(`no ${key} is recorded at this time`);
      return object;
    },
    "GET trace": async (query) => {
      const id = query.get("request") ?? "";
      const trace = await findTrace(recording, id, clock.now());
      if (!trace) throw new NotFoundError(`no request with the audit ID ${id} is recorded`);
      return trace;
    },
    "GET file": async (query) => {
      const to = Math.min(time(query, "to", clock.now()), clock.now());
      const from = time(query, "from", to - MAX_FILE_MS);
      if (to - from > MAX_FILE_MS) throw new UsageError("an export covers at most one hour");
      const name = `${cluster()}-${new Date(to).toISOString().slice(0, 19).replaceAll(":", "-")}.html`;
      return new HtmlPage(await save(await recording.excerpt(from, to)), name);
    },
  };
}
