import { createServer, type IncomingMessage, STATUS_CODES } from "node:http";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { type Clock, ConnectionLimiter, type Logger, type Random } from "@flotilla/base";
import { acceptCommand, UpgradeError } from "@flotilla/streaming";
import type { Session, StreamOptions } from "../backend.ts";
import { type PortForwardTarget, servePortForward } from "./port-forward.ts";
import { serveSession } from "./remote-command.ts";

/** The cached request behind a one-time URL. */
export type StreamRequest =
  | { kind: "exec" | "attach"; streams: StreamOptions; open: () => Promise<Session> }
  | { kind: "portforward"; target: PortForwardTarget };

export interface StreamingServer {
  /** Returns a single-use URL that expires after a minute. */
  register(request: StreamRequest): string;
  close(): void;
}

export interface StreamingDeps {
  clock: Clock;
  random: Random;
  log: Logger;
}

/** The limits of Kubernetes' own library for CRI streaming. */
const TOKEN_TTL_MS = 60_000;
const MAX_TOKENS = 1000;
const TOKEN_BYTES = 16;
/**
 * Starts the server for exec, attach and port-forward, by SPDY or WebSocket. If `address` has no
 * port, the system chooses one.
 */
export async function createStreamingServer(
  deps: StreamingDeps,
  address: string,
): Promise<StreamingServer> {
  const requestCache = new Map<string, { streamRequest: StreamRequest; expiresMs: number }>();
  const sockets = new Set<Duplex>();
  const http = createServer((_request, response) =>
    response.writeHead(400).end("an upgrade to SPDY or WebSocket is expected here\n"),
  );

  const take = (request: IncomingMessage): StreamRequest | undefined => {
    const token = request.url?.split("?")[0]?.split("/").at(-1) ?? "";
    const entry = requestCache.get(token);
    requestCache.delete(token);
    return entry && entry.expiresMs > deps.clock.monotonic() ? entry.streamRequest : undefined;
  };

  const connections = new ConnectionLimiter(http);
  http.on("upgrade", (request, socket, head) => {
    // Node removes its own listener at an upgrade. Without one, a client that resets the connection
    // would terminate the process.
    socket.on("error", () => socket.destroy());

    const streamRequest = take(request);
    if (!streamRequest) {
      socket.end("HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
      return;
    }

    connections.markAuthenticated(request.socket);
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
    serve(deps.clock, streamRequest, request, socket, head).catch((error: Error) => {
      if (error instanceof UpgradeError) return rejectUpgrade(socket, error);
      deps.log.warn("a stream failed", { kind: streamRequest.kind, error });
      socket.destroy();
    });
  });

  const [host, port] = splitAddress(address);
  await new Promise<void>((resolve, reject) =>
    http.once("error", reject).listen(port, host, resolve),
  );
  const { port: bound } = http.address() as AddressInfo;

  return {
    register(streamRequest) {
      const now = deps.clock.monotonic();
      for (const [token, entry] of requestCache) {
        if (entry.expiresMs <= now || requestCache.size >= MAX_TOKENS) requestCache.delete(token);
      }
      const token = Buffer.from(deps.random.bytes(TOKEN_BYTES)).toString("hex");
      requestCache.set(token, { streamRequest, expiresMs: now + TOKEN_TTL_MS });
      return `http://${host}:${bound}/${streamRequest.kind}/${token}`;
    },
    close() {
      for (const socket of sockets) socket.destroy();
      http.close();
    },
  };
}

async function serve(
  clock: Clock,
  streamRequest: StreamRequest,
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): Promise<void> {
  if (streamRequest.kind === "portforward") {
    return servePortForward(request, socket, head, streamRequest.target);
  }
  await serveSession(
    await acceptCommand(clock, request, socket, head, streamRequest.streams),
    streamRequest.open,
  );
}

function rejectUpgrade(socket: Duplex, { code, message }: UpgradeError): void {
  const length = Buffer.byteLength(message);
  socket.end(
    `HTTP/1.1 ${code} ${STATUS_CODES[code]}\r\nConnection: close\r\nContent-Type: text/plain\r\nContent-Length: ${length}\r\n\r\n${message}`,
  );
}

function splitAddress(address: string): [string, number] {
  const match = /^(.*?)(?::(\d+))?$/.exec(address);
  return [match?.[1] || "127.0.0.1", Number(match?.[2] ?? 0)];
}
