// A client that keeps WebSockets open, and judges them by how they end (RFC 6455, section 7.4).
import { connect as connectTcp } from "node:net";
import { connect as connectTls } from "node:tls";
import { beforeFirst } from "@flotilla/base";
import type { HttpTarget } from "@flotilla/chaos-experiment";
import { WebSocket } from "ws";
import type { Client } from "./attempt.ts";
import type { HttpCall, HttpResult } from "./http.ts";
import { CheckError, WEBSOCKET_CUT } from "./output.ts";
import type { Session } from "./session.ts";

const SWITCHING_PROTOCOLS = 101;
const NORMAL_CLOSURE = 1000;
/** The code that stands for a connection without a close frame. */
const ABNORMAL_CLOSURE = 1006;
/** The codes with which a server reports an error. All others ask the client to leave. */
const ERROR_CODES = [1002, 1003, 1007, 1009, 1010, 1011];
const MAX_MESSAGE_BYTES = 8 * 1024 * 1024;

/** Returns what is wrong with a close code, or undefined if the connection has ended in good order. */
function judgeClosure(code: number): string | undefined {
  if (code === ABNORMAL_CLOSURE) return `${WEBSOCKET_CUT} without a close frame (${code})`;
  return ERROR_CODES.includes(code) ? `${WEBSOCKET_CUT} with the error code ${code}` : undefined;
}

function createSocket({ destination }: HttpCall, headers: Record<string, string>): WebSocket {
  const { url, socketPath: path, isUnverified } = destination;
  const servername = beforeFirst(headers["host"] ?? url.hostname, ":");
  const rejectUnauthorized = !isUnverified;
  const createConnection = () =>
    url.protocol === "https:"
      ? connectTls({ path, servername, rejectUnauthorized })
      : connectTcp(path ?? "");
  const options = { headers, rejectUnauthorized, maxPayload: MAX_MESSAGE_BYTES };
  const socket = new WebSocket(url, { ...options, ...(path && { createConnection }) });
  // Every error is followed by "close".
  return socket.on("error", () => {});
}

/** Resolves to the response to the opening handshake, and to the socket if that has opened it. */
function shakeHands(call: HttpCall, headers: Record<string, string>, signal: AbortSignal) {
  return new Promise<HttpResult & { socket?: WebSocket }>((resolve, reject) => {
    signal.throwIfAborted();
    const socket = createSocket(call, headers);
    const terminate = () => socket.terminate();
    signal.addEventListener("abort", terminate, { once: true });
    socket.once("error", reject);
    socket.once("open", () => {
      signal.removeEventListener("abort", terminate);
      resolve({ status: SWITCHING_PROTOCOLS, text: "", cookies: [], socket });
    });
    socket.once("unexpected-response", (_, { statusCode = 0 }) => {
      resolve({ status: statusCode, text: "", cookies: [] });
      terminate();
    });
  });
}

/** Sends a message or a ping. Resolves to the close code if the socket ends before it replies. */
function exchange(socket: WebSocket, message: string | undefined, signal: AbortSignal) {
  const reply = message === undefined ? "pong" : "message";
  return new Promise<number | undefined>((resolve) => {
    const terminate = () => socket.terminate();
    const finish = (code: number | undefined) => {
      signal.removeEventListener("abort", terminate);
      socket.off(reply, onReply).off("close", finish);
      resolve(code);
    };
    const onReply = () => finish(undefined);
    signal.addEventListener("abort", terminate, { once: true });
    socket.on(reply, onReply).on("close", finish);

    if (message === undefined) {
      socket.ping();
    } else {
      socket.send(message);
    }
  });
}

/**
 * Creates a client whose attempts each exchange a message on one of its WebSockets, and replace
 * those that have ended. If one has ended badly while it was idle, the next attempt fails for it.
 * @param keptOpen the number of WebSockets. With 0, every attempt opens and closes one
 */
export function createWebSocketClient(
  call: HttpCall,
  { send: message }: NonNullable<HttpTarget["websocket"]>,
  keptOpen: number,
  session: Session | undefined,
): Client {
  const idle = new Set<WebSocket>();
  const unreported: string[] = [];
  let isClosed = false;

  async function open(signal: AbortSignal): Promise<WebSocket> {
    let socket: WebSocket | undefined;
    const request = async (headers: Record<string, string>) => {
      const result = await shakeHands(call, headers, signal);
      socket = result.socket;
      return result;
    };
    const { status } = await (session?.send(request, SWITCHING_PROTOCOLS, signal) ??
      request(call.headers));
    if (!socket) throw new CheckError(`HTTP ${status} in place of a WebSocket`, "");

    const opened = socket;
    return opened.on("close", (code) => {
      const problem = idle.delete(opened) && judgeClosure(code);
      if (problem) unreported.push(problem);
    });
  }

  function release(socket: WebSocket): void {
    if (!isClosed && idle.size < keptOpen) {
      idle.add(socket);
    } else {
      socket.close(NORMAL_CLOSURE);
    }
  }

  return {
    async attempt(signal) {
      const problem = unreported.shift();
      if (problem) throw new Error(problem);

      const [oldest] = idle.size >= keptOpen ? idle : [];
      // A server may ask a client to leave at any time, and the client then reconnects.
      for (const reused of oldest ? [oldest, undefined] : [undefined]) {
        if (reused) idle.delete(reused);
        const socket = reused ?? (await open(signal));
        const code = await exchange(socket, message, signal);
        if (code === undefined) return release(socket);
        const closure = judgeClosure(code);
        if (closure) throw new Error(closure);
      }
      throw new Error("the server closed a new WebSocket before it replied");
    },
    close() {
      isClosed = true;
      const sockets = [...idle];
      idle.clear();
      for (const socket of sockets) socket.terminate();
    },
  };
}
