// The client for flotillad's dashboard API, which dashboard-api.ts in @flotilla/recording defines.
import type {
  ActionReply,
  ActionRequest,
  EditRequest,
  ExperimentFile,
  ExperimentReport,
  ExperimentRequest,
  ExperimentRun,
  Explanation,
  FaultRequest,
  Frame,
  History,
  Key,
  LogLine,
  ObjectKind,
  ObjectList,
  ObjectRef,
  Outcome,
  Problem,
  Trace,
} from "@flotilla/recording";
import type { DashboardDeps } from "./deps.ts";

/** An HTTP error response, with the server's message. */
export class HttpError extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** A request that the API server rejected. */
export class RejectedError extends Error {
  readonly problem: Problem;
  constructor(problem: Problem) {
    super(problem.message);
    this.problem = problem;
  }
}

export interface Requests {
  history(from: number, to: number): Promise<History>;
  table(at: number): Promise<Frame>;
  object(key: Key, at?: number): Promise<unknown>;
  trace(request: string): Promise<Trace>;
  /** Returns the end of a process's or pod's log, or undefined if the server has none. */
  logs(key: Key): Promise<string | undefined>;
  /**
   * Returns the last lines of a log at a given time, or its current ones. The list is empty if
   * there are none.
   */
  lines(key: Key, until?: number): Promise<LogLine[]>;
  kinds(): Promise<ObjectKind[]>;
  /** Lists the objects of a type in one namespace, or by default in all. */
  list(type: string, namespace?: string): Promise<ObjectList>;
  /**
   * Returns an object as YAML.
   * @param options.revealSecret whether to show the values of a Secret
   */
  yaml(object: ObjectRef, options: { revealSecret: boolean }): Promise<string>;
  /** Explains an object, or lists the cluster's problems. */
  why(object?: ObjectRef): Promise<Explanation[]>;
  edit(request: EditRequest): Promise<ActionReply>;
  /** Creates or updates the objects in one or more YAML documents. */
  apply(text: string): Promise<ActionReply>;
  experiments(): Promise<ExperimentFile[]>;
  /** Returns the newest experiment. */
  experiment(): Promise<ExperimentRun>;
  startExperiment(request: ExperimentRequest): Promise<ActionReply>;
  stopExperiment(): Promise<ActionReply>;
  reports(): Promise<ExperimentReport[]>;
  act(request: ActionRequest): Promise<ActionReply>;
  inject(request: FaultRequest): Promise<ActionReply>;
  /** Removes one fault, or all. */
  heal(fault?: Key<"fault">): Promise<ActionReply>;
}

export function createRequests({ fetch }: Pick<DashboardDeps, "fetch">): Requests {
  const send = async (path: string, init?: RequestInit): Promise<Response> => {
    const response = await fetch(path, init);
    if (response.ok) return response;

    const text = await response.text();
    let message = text;
    try {
      message = (JSON.parse(text) as { message?: string }).message ?? text;
    } catch {
      // Not JSON, so the response is probably from a proxy. Use its text as is.
    }
    throw new HttpError(response.status, message || response.statusText);
  };

  const json = async <T>(path: string, init?: RequestInit): Promise<T> =>
    (await send(path, init)).json() as Promise<T>;
  const post = <T = ActionReply>(path: string, body: unknown) =>
    json<T>(path, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
    });

  const outcome = async <T>(reply: Promise<Outcome<T>>): Promise<T> => {
    const found = await reply;
    if ("problem" in found) throw new RejectedError(found.problem);
    return found.done;
  };

  const unlessMissing = async <T>(fn: () => Promise<T>): Promise<T | undefined> => {
    try {
      return await fn();
    } catch (error) {
      if (error instanceof HttpError && error.status === 404) return undefined;
      throw error;
    }
  };

  const query = (values: Record<string, string | number | undefined>) =>
    new URLSearchParams(
      Object.entries(values)
        .filter(([, value]) => value !== undefined)
        .map(([name, value]) => [name, String(value)]),
    );

  return {
    history: (from, to) => json(`history?${query({ from: Math.floor(from), to: Math.ceil(to) })}`),
    table: (at) => json(`table?${query({ at: Math.round(at) })}`),
    object: (key, at) => json(`object?${query({ key, at: at && Math.round(at) })}`),
    trace: (request) => json(`trace?${query({ request })}`),
    logs: (key) =>
      unlessMissing(async () => (await send(`logs?${query({ key, lines: 200 })}`)).text()),
    lines: async (key, until) =>
      (await unlessMissing(() =>
        json<LogLine[]>(`lines?${query({ key, until: until && Math.round(until) })}`),
      )) ?? [],
    kinds: () => outcome(json("kinds")),
    list: (type, namespace) => outcome(json(`list?${query({ type, namespace })}`)),
    yaml: (object, { revealSecret }) =>
      outcome(json(`yaml?${query({ ...object, values: revealSecret ? "true" : undefined })}`)),
    why: (object) => json(`why?${query({ ...object })}`),
    edit: (request) => outcome(post("edit", request)),
    apply: (text) => outcome(post("apply", { text })),
    experiments: () => json("experiments"),
    experiment: () => json("experiment"),
    startExperiment: (request) => post("experiment", request),
    stopExperiment: () => json("experiment", { method: "DELETE" }),
    reports: () => json("reports"),
    act: (request) => post("act", request),
    inject: (request) => post("faults", request),
    heal: (fault) =>
      json(fault ? `faults/${encodeURIComponent(fault.slice("fault/".length))}` : "faults", {
        method: "DELETE",
      }),
  };
}
