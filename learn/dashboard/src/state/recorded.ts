// Serves the dashboard's requests from a recording's excerpt instead of a cluster.
import { type Excerpt, findTrace, objectAt, tableAt } from "@flotilla/recording";
import { HttpError, type Requests } from "./requests.ts";

const missing = (what: string) => new HttpError(404, `${what} isn't in this file`);

export function recordedRequests(recorded: Excerpt): Requests {
  const { from: start, to: end, frames, events, thinned, objects } = recorded;
  const rejectReadOnly = async () => {
    throw new HttpError(409, "a recording can't be changed");
  };

  const past = {
    history: async (from: number, to: number) => ({
      start,
      events: events.filter(({ at }) => at >= from && at <= to),
      thinned,
    }),
    table: async (at: number) => tableAt(frames, at),
  };

  return {
    ...past,
    async object(key, at = end) {
      const found = objectAt(objects, key, at);
      if (found === undefined) throw missing(key);
      return found;
    },
    async trace(request) {
      const found = await findTrace(past, request, end);
      if (!found) throw missing(request);
      return found;
    },
    logs: async () => undefined,
    lines: rejectReadOnly,
    kinds: rejectReadOnly,
    list: rejectReadOnly,
    yaml: rejectReadOnly,
    why: rejectReadOnly,
    edit: rejectReadOnly,
    apply: rejectReadOnly,
    experiments: rejectReadOnly,
    experiment: rejectReadOnly,
    startExperiment: rejectReadOnly,
    stopExperiment: rejectReadOnly,
    reports: rejectReadOnly,
    act: rejectReadOnly,
    inject: rejectReadOnly,
    heal: rejectReadOnly,
  };
}
