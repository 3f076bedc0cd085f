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
import type { Places } from "./places.ts";
import { isUse, isVisit, type Usage } from "./usage.ts";
import { WAITING_PAGE } from "./waiting-page.ts";

/** The page's own stream only sends, so what browsers say on the others comes from the student: keys in a terminal, answers in a lab. */
const SPEAKING = /\/(terminal|labs)(\?|$)/;

/** A pod that has just ended may take packets without ever answering. */
const CONNECT_MS = 3000;

/** Open requests and WebSockets of one cluster, so that one student can't use up the proxy's memory and file descriptors. */
const CONNECTIONS_PER_CLUSTER_MAX = 200;

const TEXT = { "content-type": "text/plain; charset=utf-8" };

/**
 * The way to the live pages of all students. The first part of the host name says to which: math-ana.class.example.com. If that cluster
 * is paused, the request wakes it, and the browser waits. Only requests with the token of the current link, or its cookie, get through.
 */
export class Door {
  private readonly places: Pick<Places, "tokenOf" | "serverOf">;
  private readonly usage: Pick<Usage, "note">;
  private readonly log: Logger;
  private readonly connections = new Map<string, number>();

  constructor(places: Pick<Places, "tokenOf" | "serverOf">, usage: Pick<Usage, "note">, log: Logger) {
    this.places = places;
    this.usage = usage;
    this.log = log;
  }

  listen(address: string | undefined, port: number): Promise<Listening> {
    const server = createServer((request, response) => void this.answer(request, response));
    server.on("upgrade", (request, socket, head) => void this.upgrade(request, socket, head));
    return listenOn(server, address, port);
  }

  /** Returns why a request is refused. Otherwise it counts as a connection of the cluster until `client` closes. */
  private admit(request: IncomingMessage, client: ServerResponse | Duplex): { code: number; message: string } | undefined {
    const cluster = clusterOf(request);
    const token = this.places.tokenOf(cluster);
    if (token === undefined) return { code: 404, message: "There is no student's cluster at this address\n" };
    if (!isAuthenticated(request, token)) return { code: 401, message: "Open the current link that you got from your teacher\n" };
    const open = this.connections.get(cluster) ?? 0;
    if (open >= CONNECTIONS_PER_CLUSTER_MAX) return { code: 429, message: "Too many connections to this cluster\n" };
    this.connections.set(cluster, open + 1);
    client.once("close", () => {
      const left = this.connections.get(cluster)! - 1;
      if (left > 0) this.connections.set(cluster, left);
      else this.connections.delete(cluster);
    });
    return undefined;
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const refusal = this.admit(request, response);
    if (refusal) return void response.writeHead(refusal.code, TEXT).end(refusal.message);
    const cluster = clusterOf(request);
    if (isUse(request)) this.usage.note(cluster);
    const server = this.places.serverOf(cluster);
    if (!server) return unavailable(request, response);
    try {
      const outgoing = requestTo(server, request, passedOn(request));
      response.once("close", () => outgoing.destroy());
      const answer = await new Promise<IncomingMessage>((resolve, reject) => {
        outgoing.on("response", resolve).on("error", reject);
        pipeline(request, outgoing).catch(reject);
      });
      response.writeHead(answer.statusCode!, passedOn(answer));
      await pipeline(answer, response);
    } catch (error) {
      // The student controls the pod, so no error from it may affect more than this request.
      this.log.debug("could not proxy a request", { cluster, error });
      if (response.headersSent) response.destroy();
      else unavailable(request, response);
    }
  }

  private async upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    socket.on("error", () => socket.destroy());
    const refusal = this.admit(request, socket);
    if (refusal) return refuseUpgrade(socket, refusal.code);
    const cluster = clusterOf(request);
    const server = this.places.serverOf(cluster);
    if (!server) return refuseUpgrade(socket, 503);
    try {
      const outgoing = requestTo(server, request, request.headers);
      const token = this.places.tokenOf(cluster);
      const isSpeaking = SPEAKING.test(request.url ?? "");
      socket.on("data", () => {
        if (this.places.tokenOf(cluster) === token) {
          if (isSpeaking) this.usage.note(cluster);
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

const clusterOf = ({ headers }: IncomingMessage): string => beforeFirst(headers.host ?? "", ".");

function refuseUpgrade(socket: Duplex, code: number): void {
  socket.end(`HTTP/1.1 ${code} ${STATUS_CODES[code]}\r\nConnection: close\r\n\r\n`, () => socket.destroy());
}

function unavailable(request: IncomingMessage, response: ServerResponse): void {
  const headers = { "cache-control": "no-store", "retry-after": "3" };
  if (isVisit(request)) response.writeHead(503, { ...headers, "content-type": "text/html; charset=utf-8" }).end(WAITING_PAGE);
  else response.writeHead(503, { ...headers, ...TEXT }).end("The cluster is paused or starting\n");
}

/** The headers that a proxy passes on. */
const passedOn = ({ headers }: IncomingMessage) => Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_BY_HOP.has(name)));

/** @param server host:port, with an IPv6 address in brackets */
function requestTo(server: string, { method, url }: IncomingMessage, headers: IncomingMessage["headers"]): ClientRequest {
  const outgoing = httpRequest(`http://${server}`, { method, path: url, headers, agent: false });
  outgoing.on("socket", (socket) => {
    socket.setTimeout(CONNECT_MS, () => outgoing.destroy(new Error("it doesn't answer")));
    // Some answers take long, such as that of an experiment.
    socket.once("connect", () => socket.setTimeout(0));
  });
  return outgoing;
}
