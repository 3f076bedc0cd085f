// The protocol between the dashboard and a cluster in a Web Worker. It carries the requests and
// WebSockets of dashboard-api.ts as messages.

export type ToWorker =
  | Begin
  | { kind: "request"; id: number; method: string; path: string; body?: string }
  /** Opens a WebSocket. */
  | { kind: "open"; id: number; path: string }
  | { kind: "text"; id: number; text: string }
  /** Terminal input, which is a binary frame on a real WebSocket. */
  | { kind: "typed"; id: number; text: string }
  /** Acknowledges a text message. */
  | { kind: "read"; id: number }
  | { kind: "close"; id: number }
  /** The user has closed an editor. `text` is undefined if they discarded their changes. */
  | { kind: "edited"; id: number; text: string | undefined }
  /** Simulated seconds per real second. */
  | { kind: "speed"; speed: number }
  /** The simulation is paused while it is not visible. */
  | { kind: "visible"; isVisible: boolean };

/** The first message, which selects the cluster to run. */
export interface Begin {
  kind: "begin";
  /** The scenario, encoded as in a link. */
  scenario?: string;
  /** A saved cluster to resume. */
  saved?: string;
  /** The URL of the labs' texts, which are loaded on demand. */
  labs: string;
  /** The URL of the drills' files, which are loaded on demand. A saved cluster has none. */
  drills?: string;
  /** The query string of a link to a drill, such as "drill&level=2&seed=7". */
  drill?: string;
  /** The URL of the script that runs jq, which is loaded on demand. A saved cluster has none. */
  jq?: string;
}

/** Opens or closes one of the windows of terminal commands. */
export type WindowRequest =
  | { kind: "edit"; id: number; path: string; text: string }
  /** The editor's command has been interrupted. */
  | { kind: "close-editor"; id: number }
  | { kind: "preview"; url: string };

/** The response to `GET preview?url=URL`: what a browser on the simulated host would get. */
export type PreviewPage =
  { status: number; headers: Record<string, string>; body: string } | { problem: string };

export type FromWorker =
  | WindowRequest
  | { kind: "answer"; id: number; status: number; headers: Record<string, string>; text: string }
  | { kind: "text"; id: number; text: string }
  | { kind: "closed"; id: number }
  /** The simulated time in Unix milliseconds, and the requested and actual speed. */
  | { kind: "time"; now: number; speed: number; reached: number }
  /**
   * The scenario's question or error, whether a saved cluster has a lab in progress, and the query
   * string of the current drill's link, or "".
   */
  | { kind: "scenario"; question?: string; problem?: string; isInLab?: boolean; drill?: string };
