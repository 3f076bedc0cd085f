// How the page talks with a cluster that runs in a Web Worker of the same browser. The requests and WebSockets are those of
// page-api.ts, as messages.

export type ToWorker =
  | Begin
  | { kind: "request"; id: number; method: string; path: string; body?: string }
  /** Opens a WebSocket. */
  | { kind: "open"; id: number; path: string }
  | { kind: "text"; id: number; text: string }
  /** What somebody types into a terminal. Over a WebSocket, it is a binary frame. */
  | { kind: "typed"; id: number; text: string }
  /** The page has read a text that came through a WebSocket. */
  | { kind: "read"; id: number }
  | { kind: "close"; id: number }
  /** How many seconds pass in the cluster in one second. */
  | { kind: "speed"; speed: number }
  /** While nobody can see the cluster, its time stands still. */
  | { kind: "visible"; isVisible: boolean };

/** The first message: which cluster shall run. */
export interface Begin {
  kind: "begin";
  /** What happens in it, as a link contains it. */
  scenario?: string;
  /** A cluster that was saved, and goes on. */
  saved?: string;
  /** The address of the labs' texts. They are read when somebody opens the labs. */
  labs: string;
}

export type FromWorker =
  | { kind: "answer"; id: number; status: number; headers: Record<string, string>; text: string }
  | { kind: "text"; id: number; text: string }
  | { kind: "closed"; id: number }
  /** What time it is in the cluster, in Unix milliseconds, how fast it shall pass, and how fast it passes. A busy browser is slower. */
  | { kind: "time"; now: number; speed: number; reached: number }
  /** What the scenario asks the reader, or why it can't happen. And whether a lab goes on in a saved cluster. */
  | { kind: "scenario"; question?: string; problem?: string; isInLab?: boolean };
