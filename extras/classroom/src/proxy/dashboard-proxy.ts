import {
  type ClientRequest,
  createServer,
  request as httpRequest,
  type IncomingMessage,
  type ServerResponse,
  STATUS_CODES,
} from "node:http";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import { beforeFirst, type Logger } from "@flotilla/base";
import { type Listening, listenOn } from "@flotilla/process";
import { HOP_BY_HOP, passUpgrade } from "@flotilla/streaming";
import { isAuthenticated } from "../links.ts";
import { isNavigation, isUserActivity, type UsageRecorder } from "../proxy/usage.ts";
import { WAITING_PAGE } from "../proxy/waiting-page.ts";
import type { ClusterLocator } from "./cluster-locator.ts";

/**
 * WebSockets on which browser messages are user input: keystrokes in a terminal, answers in a lab.
 * The dashboard's event stream is one-way.
 */
const INTERACTIVE_PATH = /\/(terminal|labs)(\?|$)/;

/** Connections to a pod that has just terminated may hang instead of being refused. */
const CONNECT_MS = 3000;

/**
 * Maximum number of open requests and WebSockets per cluster, so that one student can't use up the
 * proxy's memory and file descriptors.
 */
const MAX_CONNECTIONS_PER_CLUSTER = 200;

const TEXT = { "content-type": "text/plain; charset=utf-8" };

/**
 * Reverse proxy for all students' dashboards. The first label of the hostname selects the cluster:
 * math-ana.class.example.com. A request to a paused cluster resumes it while the browser waits.
 * Requests must carry the token of the current link, or its session cookie.
 */
export class DashboardProxy {
  private readonly locator: Pick<ClusterLocator, "findToken" | "findServer">;
  private readonly usage: Pick<UsageRecorder, "record">;
  private readonly log: Logger;
  private readonly connections = new Map<string, number>();

  constructor(
    locator: Pick<ClusterLocator, "findToken" | "findServer">,
    usage: Pick<UsageRecorder, "record">,
    log: Logger,
  ) {
    this.locator = locator;
    this.usage = usage;
    this.log = log;
  }

  listen(address: string | undefined, port: number): Promise<Listening> {
    const server = createServer((request, response) => void this.handle(request, response));
    server.on("upgrade", (request, socket, head) => void this.upgrade(request, socket, head));
    return listenOn(server, address, port);
  }

  /**
   * Returns the reason if a request is rejected. Otherwise it counts against the cluster's
   * connection limit until `client` closes.
   */
  private admit(
    request: IncomingMessage,
    client: ServerResponse | Duplex,
  ): { code: number; message: string } | undefined {
    const cluster = getClusterName(request);
    const token = this.locator.findToken(cluster);
    if (token === undefined) {
      return { code: 404, message: "There is no student's cluster at this address\n" };
    }
    if (!isAuthenticated(request, token)) {
      return { code: 401, message: "Open the current link that you got from your teacher\n" };
    }
    const open = this.connections.get(cluster) ?? 0;
    if (open >= MAX_CONNECTIONS_PER_CLUSTER) {
      return { code: 429, message: "Too many connections to this cluster\n" };
    }
    this.connections.set(cluster, open + 1);
    client.once("close", () => {
      const left = (this.connections.get(cluster) ?? 1) - 1;
      if (left > 0) {
        this.connections.set(cluster, left);
      } else {
        this.connections.delete(cluster);
      }
    });
    return undefined;
  }

  private async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const rejection = this.admit(request, response);
    if (rejection) return void response.writeHead(rejection.code, TEXT).end(rejection.message);
    const cluster = getClusterName(request);
    if (isUserActivity(request)) this.usage.record(cluster);
    const server = this.locator.findServer(cluster);
    if (!server) return unavailable(request, response);
    try {
      const outgoing = requestTo(server, request, forwardedHeaders(request));
      response.once("close", () => outgoing.destroy());
      const upstream = await new Promise<IncomingMessage>((resolve, reject) => {
        outgoing.on("response", resolve).on("error", reject);
        pipeline(request, outgoing).catch(reject);
      });
      response.writeHead(upstream.statusCode ?? 502, forwardedHeaders(upstream));
      await pipeline(upstream, response);
    } catch (error) {
      // The student controls the pod, so no error from it may affect more than this request.
      this.log.debug("could not proxy a request", { cluster, error });
      if (response.headersSent) {
        response.destroy();
      } else {
        unavailable(request, response);
      }
    }
  }

  private async upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    socket.on("error", () => socket.destroy());
    const rejection = this.admit(request, socket);
    if (rejection) return rejectUpgrade(socket, rejection.code);

    const cluster = getClusterName(request);
    const server = this.locator.findServer(cluster);
    if (!server) return rejectUpgrade(socket, 503);

    try {
      const outgoing = requestTo(server, request, request.headers);
      const token = this.locator.findToken(cluster);
      const isInteractive = INTERACTIVE_PATH.test(request.url ?? "");
      socket.on("data", () => {
        if (this.locator.findToken(cluster) === token) {
          if (isInteractive) this.usage.record(cluster);
          return;
        }
        // The link has been revoked. Closing the pod's side too keeps this input from reaching it.
        outgoing.socket?.destroy();
        socket.destroy();
      });

      const cancel = () => outgoing.destroy();
      socket.once("end", cancel).once("close", cancel);
      await passUpgrade(outgoing, socket, head);
      socket.off("end", cancel).off("close", cancel);
    } catch (error) {
      this.log.debug("could not proxy a WebSocket", { cluster, error });
      socket.destroy();
    }
  }
}

const getClusterName = ({ headers }: IncomingMessage): string =>
  beforeFirst(headers.host ?? "", ".");

function rejectUpgrade(socket: Duplex, code: number): void {
  socket.end(`HTTP/1.1 ${code} ${STATUS_CODES[code]}\r\nConnection: close\r\n\r\n`, () =>
    socket.destroy(),
  );
}

function unavailable(request: IncomingMessage, response: ServerResponse): void {
  const headers = { "cache-control": "no-store", "retry-after": "3" };
  if (isNavigation(request)) {
    response
      .writeHead(503, { ...headers, "content-type": "text/html; charset=utf-8" })
      .end(WAITING_PAGE);
  } else {
    response.writeHead(503, { ...headers, ...TEXT }).end("The cluster is paused or starting\n");
  }
}

/** Returns the headers to forward, without hop-by-hop headers. */
const forwardedHeaders = ({ headers }: IncomingMessage) =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_BY_HOP.has(name)));

/**
 * Starts the request that forwards a browser's request to a dashboard.
 * @param server host:port, with an IPv6 address in brackets
 */
function requestTo(
  server: string,
  { method, url }: IncomingMessage,
  headers: IncomingMessage["headers"],
): ClientRequest {
  const outgoing = httpRequest(`http://${server}`, { method, path: url, headers, agent: false });
  outgoing.on("socket", (socket) => {
    socket.setTimeout(CONNECT_MS, () => outgoing.destroy(new Error("connection timed out")));
    // Only connecting is limited, because some responses are slow, such as the response for an
    // experiment.
    socket.once("connect", () => socket.setTimeout(0));
  });
  return outgoing;
}
