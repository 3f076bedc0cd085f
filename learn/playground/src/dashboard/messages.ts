import { NoSuchFaultError, UsageError } from "@flotilla/control/errors.ts";
import {
  HtmlPage,
  NotFoundError,
  type RouteHandler,
} from "@flotilla/dashboard-server/http/handler.ts";
import type { FromWorker, ToWorker } from "@flotilla/recording";

/** Replaces one of the dashboard's WebSockets. */
export interface DashboardSocket {
  send(text: string): void;
  /**
   * Adds a listener for an event. "read" acknowledges that the dashboard has processed a message.
   */
  on(event: "close" | "text" | "typed" | "read", listener: (text: string) => void): void;
}

export interface Routes {
  /** The request handlers, by method and first path segment as in flotillad: "GET history". */
  readonly handlers: Record<string, RouteHandler>;
  readonly sockets: Record<string, (socket: DashboardSocket, query: URLSearchParams) => void>;
}

const contentType = (type: string) => ({ "content-type": type });

type Request = Extract<ToWorker, { kind: "request" }>;

/**
 * Serves the dashboard's worker messages as flotillad serves its HTTP requests. Returns the message
 * handler.
 */
export function serve(
  { handlers, sockets }: Routes,
  post: (message: FromWorker) => void,
): (message: ToWorker) => void {
  const open = new Map<number, { event: string; listener: (text: string) => void }[]>();
  const emit = (id: number, event: string, text = "") => {
    for (const item of open.get(id) ?? []) if (item.event === event) item.listener(text);
  };

  return (message) => {
    const { id } = message as { id: number };
    if (message.kind === "request") {
      void handleRequest(message, handlers).then((handler) =>
        post({ kind: "answer", id, ...handler }),
      );
    } else if (message.kind === "typed" || message.kind === "text") {
      emit(id, message.kind, message.text);
    } else if (message.kind === "read") {
      emit(id, "read");
    } else if (message.kind === "close") {
      emit(id, "close");
      open.delete(id);
    } else if (message.kind === "open") {
      const [path = "", query] = message.path.split("?");
      const accept = sockets[path];
      if (!accept) return post({ kind: "closed", id });

      const listeners: { event: string; listener: (text: string) => void }[] = [];
      open.set(id, listeners);
      const socket: DashboardSocket = {
        send: (text) => post({ kind: "text", id, text }),
        on: (event, listener) => void listeners.push({ event, listener }),
      };
      accept(socket, new URLSearchParams(query));
    }
  };
}

async function handleRequest(
  { method, path: target, body }: Request,
  handlers: Record<string, RouteHandler>,
): Promise<Omit<Extract<FromWorker, { kind: "answer" }>, "kind" | "id">> {
  const [path = "", query] = target.split("?");
  const [first, ...rest] = path.split("/");

  try {
    const handler = handlers[`${method} ${first}`];
    if (!handler) throw new NotFoundError(`there is no ${method} /${path}`);
    const found = await handler(
      new URLSearchParams(query),
      body === undefined ? undefined : JSON.parse(body),
      decodeURIComponent(rest.join("/")),
    );

    if (typeof found === "string") {
      return { status: 200, headers: contentType("text/plain"), text: found };
    }
    if (found instanceof HtmlPage) {
      return { status: 200, headers: found.headers(), text: found.html };
    }
    return { status: 200, headers: contentType("application/json"), text: JSON.stringify(found) };
  } catch (error) {
    const status =
      error instanceof NotFoundError || error instanceof NoSuchFaultError
        ? 404
        : error instanceof UsageError
          ? 400
          : 500;
    return {
      status,
      headers: contentType("application/json"),
      text: JSON.stringify({ message: (error as Error).message }),
    };
  }
}
