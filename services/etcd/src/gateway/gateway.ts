import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { beforeFirst, replyToPings } from "@flotilla/base";
import type { Headers, HttpHandlers, Router, Session } from "@flotilla/rpc/transport";
import { type WebSocket, WebSocketServer } from "ws";
import { send } from "../http.ts";
import { GatewayCall, type ResponseSink } from "./call.ts";
import { isGatewayPath, methodAt } from "./routes.ts";

export interface GatewayOptions {
  readonly router: Router;
  /**
   * The longest request in protobuf form. Its JSON may be longer, because of base64 and the names
   * of fields.
   */
  readonly maxRequestBytes: number;
  /** Handles the requests whose path doesn't belong to the gateway. */
  readonly fallback: RequestListener;
}

const JSON_GROWTH = 2;

/** What etcd's client port sends with the default of `--cors '*'`. The metrics port doesn't. */
const CORS = new Map([
  ["access-control-allow-headers", "accept, content-type, authorization"],
  ["access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE"],
  ["access-control-allow-origin", "*"],
]);

/**
 * Serves etcd's v3 API as JSON over HTTP (`POST /v3/kv/range`), which Patroni, APISIX and shell
 * scripts use. A stream such as `/v3/watch` sends one line, or one WebSocket message, per response.
 */
export function gateway({ router, maxRequestBytes, fallback }: GatewayOptions): HttpHandlers {
  const maxChars = maxRequestBytes * JSON_GROWTH;
  const webSockets = new WebSocketServer({ noServer: true, autoPong: false, maxPayload: maxChars });

  const request = async (request: IncomingMessage, response: ServerResponse) => {
    for (const [name, value] of CORS) response.setHeader(name, value);

    const path = getRequestPath(request);
    if (!isGatewayPath(path)) return fallback(request, response);
    if (request.method === "OPTIONS") return void response.writeHead(200).end();
    const method = await methodAt(path);
    if (response.destroyed) return;
    if (!method) return send(response, 404, "text/plain; charset=utf-8", "Not Found\n");
    if (request.method !== "POST") {
      return send(response, 405, "text/plain; charset=utf-8", "Method Not Allowed\n");
    }
    const call = new GatewayCall(
      method,
      metadata(request),
      createSession(request),
      httpSink(response),
      maxChars,
    );
    response.on("close", () => call.close());
    response.on("drain", () => call.onDrain());
    router.handle(call);
    request.on("data", (chunk: Buffer) => call.receive(chunk));
    request.on("end", () => call.receivedAll());
  };

  const upgrade = async (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on("error", () => socket.destroy());
    const method = await methodAt(getRequestPath(request));
    if (socket.destroyed) return;
    if (!method) {
      return void socket.end(
        "HTTP/1.1 404 Not Found\r\nconnection: close\r\ncontent-length: 0\r\n\r\n",
      );
    }
    webSockets.handleUpgrade(request, socket, head, (webSocket) => {
      const call = new GatewayCall(
        method,
        metadata(request),
        createSession(request),
        webSocketSink(webSocket),
        maxChars,
      );
      replyToPings(webSocket);
      webSocket.on("close", () => call.close());
      webSocket.on("error", () => call.close());
      socket.on("drain", () => call.onDrain());
      router.handle(call);
      webSocket.on("message", (data: Buffer) => call.receive(data));
    });
  };
  return { request, upgrade };
}

function httpSink(response: ServerResponse): ResponseSink {
  return {
    get full() {
      return response.writableNeedDrain;
    },
    send(text, httpCode) {
      if (!response.headersSent) {
        response.writeHead(httpCode, {
          "content-type": "application/json",
          "grpc-metadata-content-type": "application/grpc",
        });
      }
      response.write(text);
    },
    end: () => void response.end(),
  };
}

const FULL_BYTES = 1 << 20;

function webSocketSink(webSocket: WebSocket): ResponseSink {
  return {
    get full() {
      return webSocket.bufferedAmount > FULL_BYTES;
    },
    send: (text) => webSocket.send(text.trimEnd()),
    end: () => webSocket.close(),
  };
}

/**
 * Cuts off the query by hand, because `new URL` fails for "//", which is a valid path of a request.
 */
const getRequestPath = (request: IncomingMessage) => beforeFirst(request.url ?? "/", "?");

const createSession = ({ socket }: IncomingMessage): Session => ({
  socket,
  get destroyed() {
    return socket.destroyed;
  },
});

const METADATA = "grpc-metadata-";

/**
 * Returns the call's metadata: the authorization header, and all headers named `Grpc-Metadata-…`
 * without that prefix.
 */
function metadata({ headers }: IncomingMessage): Headers {
  const { authorization } = headers;
  const named = Object.entries(headers).filter(([name]) => name.startsWith(METADATA));
  return {
    ...(authorization ? { authorization } : {}),
    ...Object.fromEntries(named.map(([n, v]) => [n.slice(METADATA.length), String(v)])),
  };
}
