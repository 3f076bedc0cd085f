// The dashboard's HTTP API, served by flotillad on 127.0.0.1. Every request needs the cookie that
// the link with the token sets.
//
// The cookie is bound to a secret path, and all other paths are below it: /SECRET/stream. Browsers
// send the cookies of 127.0.0.1:7070 to all other ports of 127.0.0.1 as well, such as a web site in
// a pod that was forwarded there, and that site must not get them. The dashboard therefore uses
// only relative URLs.
//
//   GET    /?token=T                sets the cookie and redirects to /SECRET/ (headers Refresh and Location)
//   GET    /                        the dashboard
//   GET    /assets/NAME             its scripts and styles
//   GET    /stream                  WebSocket: Frame after Frame as JSON, the first one full
//   GET    /history?from=A&to=B     History
//   GET    /table?at=A              a full Frame: the cluster as it was at that time
//   GET    /object?key=K&at=A       a full Kubernetes object as it was at that time (without `at`: now)
//   GET    /trace?request=ID        Trace
//   GET    /file?from=A&to=B        an HTML file with the dashboard and an Excerpt, for viewing without a cluster
//   GET    /logs?key=K&lines=N      the last lines of a log as text: of a process, or of a pod (and `container=C`)
//   GET    /lines?key=K&until=A     LogLine[]: the last lines that the same log had at that time (without `until`: now)
//   GET    /kinds                   Outcome<ObjectKind[]>: the kinds of objects that the API server has
//   GET    /list?type=T&namespace=N Outcome<ObjectList>: what `kubectl get` prints (without `namespace`: of all namespaces)
//   GET    /yaml?type=T&namespace=N&name=X   Outcome<string>: an object as it is now. Only `values=true` shows the values of a Secret.
//   POST   /edit                    EditRequest -> Outcome<ActionReply>
//   POST   /apply                   {"text": "…"}, which may be several YAML documents -> Outcome<ActionReply>
//   GET    /why?type=T&namespace=N&name=X    Explanation[]: the output of `flotilla why` for an object (without one: what is wrong in the cluster)
//   GET    /experiments             ExperimentFile[]: the experiments that come with Flotilla
//   GET    /experiment              ExperimentRun: the newest experiment, whether it was started here or by a command
//   POST   /experiment              ExperimentRequest -> ActionReply: starts one
//   DELETE /experiment              stops what runs -> ActionReply
//   GET    /reports                 ExperimentReport[]: the reports of past experiments, the newest first
//   GET    /report?page=P           the HTML page of a report
//   POST   /act                     ActionRequest -> ActionReply
//   POST   /faults                  FaultRequest -> ActionReply
//   DELETE /faults/ID               heals a fault. DELETE /faults heals all.
//   GET    /labs?language=L         WebSocket: the labs. `flotilla lab follow` reads and writes its messages (classroom.ts of @flotilla/exercises/labs)
//   GET    /drills?language=L       WebSocket: the drills. `flotilla drill follow` reads and writes its messages (view.ts of @flotilla/exercises/drills)
//   GET    /terminal?…              WebSocket: a terminal (TerminalOptions)
//
// During a drill, /history, /trace, /file, /why and all requests with `at` are refused.
//
// Times are Unix milliseconds. Errors are {"message": "…"} with a fitting HTTP status.

import type { FaultSpec } from "@flotilla/faults";
import type { Key } from "./entries.ts";
import type { ClusterEvent, RequestServed } from "./events.ts";

export interface History {
  /** The earliest timestamp that is still recorded. */
  start: number;
  /** Events between `from` and `to`, oldest first. */
  events: ClusterEvent[];
  /**
   * If true, there were too many events, and the events of the least important rows were left out.
   */
  thinned: boolean;
}

/** The effects of a request, step by step. */
export interface Trace {
  request: RequestServed;
  steps: TraceStep[];
}
export interface TraceStep {
  at: number;
  /**
   * What happened in this step. The values are listed in their typical order. "written" is the etcd
   * commit, and "created" is a controller's reaction.
   */
  what:
    | "received"
    | "written"
    | "replicaset-created"
    | "replicaset-scaled"
    | "created"
    | "scheduled"
    | "image-pulled"
    | "container-started"
    | "ready"
    | "endpoint"
    | "deleted";
  /** The affected object or component. */
  subject: Key | string;
  /** Where it happened. */
  node?: string;
}

/** A line of a log. */
export interface LogLine {
  /** The time when the log line was written, in Unix milliseconds. */
  at: number;
  text: string;
}

export interface ActionRequest {
  action: "kill" | "pause" | "resume" | "restart" | "stop" | "start";
  /**
   * The action's target, as the command line names it: "worker1", "etcd@cp1", "etcd-leader" or
   * "pod/default/web-1".
   */
  target: string;
}
export type FaultRequest = FaultSpec & {
  /** The fault expires after this time. */
  durationMs: number;
};
export interface ActionReply {
  /** The equivalent CLI command, such as "flotilla kill etcd@cp1". Empty if there is none. */
  command: string;
  message: string;
}

/**
 * The API server's result. Rejections also use HTTP status 200, because they are not dashboard
 * errors and browsers log error statuses to the console.
 */
export type Outcome<T> = { done: T } | { problem: Problem };

/** Why a request failed. */
export interface Problem {
  message: string;
  /** The invalid or conflicting fields. */
  causes?: { field: string; message: string }[];
  /**
   * The latest version of the object, and that version with the user's changes merged in. It is
   * only set after a conflict.
   */
  merged?: EditRequest;
}

export interface ObjectKind {
  /** Names the kind in other requests: "apps/v1/deployments", "v1/pods". */
  type: string;
  kind: string;
  /** "apps"; empty for the core group. */
  group: string;
  namespaced: boolean;
}
export interface ObjectRef {
  type: string;
  namespace?: string;
  name: string;
}
export interface ObjectList {
  columns: string[];
  rows: { namespace?: string; name: string; cells: string[] }[];
  /** Whether there are more objects than these. */
  more: boolean;
}
export interface EditRequest {
  /** The YAML that the user started from. Its resourceVersion detects conflicts. */
  before: string;
  /** The YAML after the user's changes. */
  text: string;
}

/** One finding about an object. */
export interface Explanation {
  /** "pod/web-1" */
  object: string;
  namespace?: string;
  /** "problem" requires action, "waiting" may resolve by itself, and "fact" is informational. */
  severity: "problem" | "waiting" | "fact";
  text: { en: string; es: string };
  evidence: {
    kind: "condition" | "event" | "field" | "manager";
    name: string;
    text: string;
    atMs?: number | null;
  }[];
  /** The number of other objects with the same owner and the same finding. */
  similarCount: number;
  /** A command that shows more. */
  next?: string;
}

export interface ExperimentFile {
  file: string;
  name: string;
  description: string;
}
/** A bundled experiment's file name, or an experiment's YAML. */
export type ExperimentRequest = { file: string } | { text: string };
export interface ExperimentRun {
  /** Undefined if nothing runs. */
  running?: { experiment: string; since: string };
  /** What the newest one has printed so far. */
  text: string;
  /** The experiment's timeline and findings so far. */
  view?: ExperimentView;
}
/**
 * A part of an experiment's HTML report, and the CSS for it. It has neither scripts nor `style`
 * attributes.
 */
export interface ExperimentView {
  style: string;
  html: string;
}
export interface ExperimentReport {
  experiment: string;
  date: string;
  verdict: string;
  /** How often it ran. */
  runs: number;
  page: string;
}

/**
 * The query of /terminal. The WebSocket then carries the terminal's bytes in both directions, and
 * text frames with a new size: {"columns": 80, "rows": 24}.
 */
export interface TerminalOptions {
  columns: number;
  rows: number;
  /**
   * Where the shell runs. Without it, on the host, with kubectl and flotilla set up for this
   * cluster.
   */
  node?: string;
  /** "namespace/name" of a pod, and one of its containers: `kubectl exec`. */
  pod?: string;
  container?: string;
}
