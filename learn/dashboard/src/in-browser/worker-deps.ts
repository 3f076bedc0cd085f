// Connects the dashboard to a cluster in a Web Worker instead of flotillad.
import type { Begin, Frame, FromWorker, ToWorker, WindowRequest } from "@flotilla/recording";
import { signal } from "@preact/signals";
import type { DashboardDeps, ScenarioLink, SpeedControl } from "../state/deps.ts";

type Channel = Pick<Worker, "postMessage" | "onmessage">;

export interface WorkerOptions {
  worker: Channel;
  /** Returns the monotonic real time. */
  realMs(): number;
  /** The Unix time to use until the worker reports its own. */
  now: number;
  begin: Omit<Begin, "kind">;
  /** The frame that is shown until the worker's bundle has loaded. */
  first?: Frame;
  /** Returns the HTML template of a saved cluster, with the placeholder RECORDING. */
  savedPage(): Promise<string>;
  /** The playground's URL without a scenario, if it can be shared. */
  address?: string;
  /** Handles the requests of terminal commands for an editor or a preview. */
  onWindowRequest?(request: WindowRequest): void;
}

/**
 * The worker reports the time four times a second, and the clock is interpolated in between. A late
 * report means that the worker is busy and simulated time is slower, so interpolation is capped.
 */
const MAX_INTERPOLATION_MS = 250;

/** Starts the cluster in the worker. */
export function workerDeps(options: WorkerOptions): Pick<
  DashboardDeps,
  "now" | "socket" | "fetch" | "download"
> & {
  speedControl: SpeedControl;
  scenario: ScenarioLink;
} {
  const { worker, realMs, now, begin, first, savedPage, address } = options;
  const waiting = new Map<number, (response: Response) => void>();
  const sockets = new Map<number, WorkerSocket>();
  const speed = signal(1);
  const reached = signal(1);
  const info = signal<ScenarioLink["info"]["value"]>({});
  let clock = { clusterMs: now, realMs: realMs() };
  let id = 0;

  const post = (message: ToWorker) => worker.postMessage(message);

  worker.onmessage = ({ data }: MessageEvent<FromWorker>) => {
    if (data.kind === "time") {
      clock = { clusterMs: data.now, realMs: realMs() };
      speed.value = data.speed;
      reached.value = data.reached;
    } else if (data.kind === "scenario") {
      const { kind: _, ...update } = data;
      info.value = { ...info.peek(), ...update };
    } else if (data.kind === "answer") {
      waiting.get(data.id)?.(
        new Response(data.text, { status: data.status, headers: data.headers }),
      );
      waiting.delete(data.id);
    } else if (data.kind === "text") {
      sockets.get(data.id)?.onmessage?.({ data: data.text });
      post({ kind: "read", id: data.id });
    } else if (data.kind === "closed") {
      sockets.get(data.id)?.onclose?.();
      sockets.delete(data.id);
    } else {
      options.onWindowRequest?.(data);
    }
  };

  post({ kind: "begin", ...begin });

  const request: DashboardDeps["fetch"] = (path, { method = "GET", body } = {}) =>
    new Promise((resolve) => {
      waiting.set(++id, resolve);
      post({ kind: "request", id, method, path, ...(typeof body === "string" && { body }) });
    });

  return {
    now: () =>
      clock.clusterMs + Math.min(realMs() - clock.realMs, MAX_INTERPOLATION_MS) * reached.peek(),
    fetch: request,
    async download(path) {
      const [page, response] = await Promise.all([savedPage(), request(path)]);
      const cluster = await response.text();

      const link = document.createElement("a");
      link.href = URL.createObjectURL(
        new Blob([page.replace("RECORDING", () => cluster)], { type: "text/html" }),
      );
      link.download = `cluster-${new Date(clock.clusterMs).toISOString().slice(0, 19).replaceAll(":", "-")}.html`;
      link.click();
      URL.revokeObjectURL(link.href);
    },
    socket(path) {
      const socket = new WorkerSocket(++id, post);
      sockets.set(id, socket);
      post({ kind: "open", id, path });
      if (first && path === "stream") {
        queueMicrotask(() => socket.onmessage?.({ data: JSON.stringify(first) }));
      }
      // The dashboard uses no other members of WebSocket.
      return socket as unknown as WebSocket;
    },
    speedControl: {
      speed,
      reached,
      choose: (selected) => post({ kind: "speed", speed: selected }),
    },
    scenario: {
      info,
      ...(address && {
        async link(question) {
          const response = await request("scenario", {
            method: "POST",
            body: JSON.stringify({ question }),
          });
          const text = await response.text();
          if (!response.ok) throw new Error((JSON.parse(text) as { message: string }).message);
          return `${address}#scenario=${text}`;
        },
      }),
    },
  };
}

class WorkerSocket {
  readonly readyState = WebSocket.OPEN;
  onmessage: ((event: { data: string }) => void) | null = null;
  onclose: (() => void) | null = null;
  onopen: (() => void) | null = null;
  private readonly id: number;
  private readonly post: (message: ToWorker) => void;

  constructor(id: number, post: (message: ToWorker) => void) {
    this.id = id;
    this.post = post;
    // Deferred, because the caller sets its listeners after construction.
    queueMicrotask(() => this.onopen?.());
  }

  send(data: string | Uint8Array<ArrayBuffer>): void {
    const { id } = this;
    this.post(
      typeof data === "string"
        ? { kind: "text", id, text: data }
        : { kind: "typed", id, text: new TextDecoder().decode(data) },
    );
  }

  close(): void {
    this.post({ kind: "close", id: this.id });
  }
}
