import type { IncomingMessage } from "node:http";
import { type Duplex, Writable } from "node:stream";
import { replyToPings } from "@flotilla/base";
import { type WebSocket, WebSocketServer } from "ws";
import type { StreamResponse } from "../request/reply.ts";

/**
 * Subprotocols for byte streams: raw bytes, or base64 for clients that
 * can handle only text. Without a subprotocol, raw bytes are sent.
 */
const BINARY = "binary.k8s.io";
const BASE64 = "base64.binary.k8s.io";
const NORMAL_CLOSURE = 1000;
/** Limit for messages from clients. They have no reason to send any. */
const MAX_MESSAGE_BYTES = 64 * 1024;
const MAX_UNSENT_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

const server = new WebSocketServer({
  noServer: true,
  autoPong: false,
  perMessageDeflate: false,
  maxPayload: MAX_MESSAGE_BYTES,
  handleProtocols: (offered) => [BINARY, BASE64].find((protocol) => offered.has(protocol)) ?? false,
});

export const isWebSocketUpgrade = (request: IncomingMessage): boolean =>
  request.headers.upgrade?.toLowerCase() === "websocket";

/**
 * Accepts a WebSocket connection, so that browsers can stream logs and watches (upstream's
 * wsstream).
 * @param content "bytes" sends each chunk of a log as one message, and "lines" sends each watch
 *   event as one text message
 */
export function acceptWebSocket(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  content: "bytes" | "lines",
): Promise<StreamResponse> {
  return new Promise((resolve) => {
    server.handleUpgrade(request, socket, head, (connection) => {
      const base64 = connection.protocol === BASE64;
      resolve(
        new WebSocketResponse(
          connection,
          content === "lines" ? lines : base64 ? base64Framing : rawFraming,
        ),
      );
    });
  });
}

type Framing = (chunk: Buffer) => (Buffer | string)[];
const rawFraming: Framing = (chunk) => [chunk];
const base64Framing: Framing = (chunk) => [chunk.toString("base64")];
/** Splits a chunk into lines. Each chunk consists of whole lines. */
const lines: Framing = (chunk) => {
  const out: string[] = [];
  for (
    let at = 0, end = chunk.indexOf(NEWLINE);
    end >= 0;
    at = end + 1, end = chunk.indexOf(NEWLINE, at)
  ) {
    out.push(chunk.toString("utf8", at, end));
  }
  return out;
};

/**
 * Sends a response's body as WebSocket messages, and pauses while
 * the client reads slowly. HTTP headers were sent with the upgrade.
 */
class WebSocketResponse extends Writable implements StreamResponse {
  private readonly socket: WebSocket;
  private readonly framing: Framing;

  constructor(socket: WebSocket, framing: Framing) {
    super();
    this.socket = socket;
    this.framing = framing;
    replyToPings(socket);
    socket.on("error", () => {});
    socket.on("close", () => void this.destroy());
  }

  writeHead(): this {
    return this;
  }

  flushHeaders(): void {}

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    for (const message of this.framing(chunk)) {
      this.socket.send(message, { binary: typeof message !== "string" });
    }
    if (this.socket.bufferedAmount <= MAX_UNSENT_BYTES) return done();
    // The ping is flushed after all earlier messages, so its callback signals that the buffer has
    // drained.
    this.socket.ping(undefined, false, () => done());
  }

  override _final(done: () => void): void {
    this.socket.close(NORMAL_CLOSURE);
    done();
  }
}
