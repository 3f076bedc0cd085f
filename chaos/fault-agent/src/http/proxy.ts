import {
  Agent,
  createServer,
  type IncomingMessage,
  request,
  type Server,
  type ServerResponse,
} from "node:http";
import {
  connect,
  createServer as createTcpServer,
  type Socket,
  type Server as TcpServer,
} from "node:net";
import { pipeline } from "node:stream/promises";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";
import { type Clock, sleep } from "@flotilla/base";
import type { HttpFault } from "@flotilla/rpc/control";
import type { TlsFiles } from "@flotilla/rpc/control/agent";
import type { Connect } from "../network/sockets.ts";
import {
  changeBody,
  changeHeaders,
  changesBody,
  changeUrl,
  type HeaderList,
  headerList,
} from "./change.ts";
import { matchesResponse, requestRule } from "./rule.ts";

/** An HTTP/1 request starts with a method. Everything else, such as TLS or HTTP/2, is tunneled. */
const HTTP_1 = /^[A-Z]+ [^\r\n]*(HTTP\/1|$)/;
const HTTP_2 = /^PRI /;
const LENGTH = /^(content-length|transfer-encoding)$/i;

/** A body must be held in memory to be patched. A longer one closes the connection. */
const MAX_BODY_BYTES = 32 * 1024 * 1024;

/** One of the faults of a proxy. */
export interface AppliedFault {
  readonly fault: HttpFault;
  readonly matches: (request: IncomingMessage) => boolean;
  /** Releases the messages that the fault delays. */
  readonly removed: AbortController;
  /** How many messages it has hit. */
  hits: number;
}

/**
 * A proxy in front of a pod's port that aborts, delays or modifies matching requests or responses.
 */
export class HttpProxy {
  readonly server: TcpServer;
  private readonly port: number;
  private readonly faults = new Set<AppliedFault>();
  private readonly clock: Clock;
  private readonly http: Server;
  private readonly agent: Agent;
  /** Connects to the pod, with TLS if the task has it. */
  private readonly connect: Connect;
  private readonly hasTls: boolean;
  private readonly sockets = new Set<Socket>();

  /**
   * @param tls terminates TLS here and re-encrypts to the pod. Clients then use HTTP/1, even if
   *   they support HTTP/2
   * @param open connects to the pod
   */
  constructor(port: number, clock: Clock, tls?: TlsFiles, open: Connect = connect) {
    this.port = port;
    this.clock = clock;
    this.hasTls = tls !== undefined;

    // Skip hostname verification, since the proxy always connects to the pod.
    const options = { ...(tls?.ca ? { ca: tls.ca } : {}), checkServerIdentity: () => undefined };
    this.connect = tls ? (to) => connectTls({ ...options, socket: open(to) }) : open;
    this.agent = new Agent({ keepAlive: true });
    this.agent.createConnection = (to) => this.connect(to as { host: string; port: number });

    this.http = createServer(
      { requestTimeout: 0, headersTimeout: 0, keepAliveTimeout: 0 },
      (request, response) => {
        this.forward(request, response).catch((error: Error) => {
          if (this.hasTls && !response.headersSent && !response.destroyed) {
            response.writeHead(502).end(`${error.message}\n`);
          } else {
            response.socket?.destroy(); // the client or the upstream has disconnected
          }
        });
      },
    );

    this.http.on("upgrade", (request: IncomingMessage, socket: Socket, head: Buffer) => {
      const { method, url, httpVersion, rawHeaders } = request;
      const headers = headerList(rawHeaders).map(([name, value]) => `${name}: ${value}\r\n`);
      this.tunnel(
        socket,
        Buffer.concat([
          Buffer.from(`${method} ${url} HTTP/${httpVersion}\r\n${headers.join("")}\r\n`, "latin1"),
          head,
        ]),
      );
    });

    const accept = (socket: Socket) => this.accept(socket);
    this.server = tls
      ? createTlsServer({ cert: tls.cert, key: tls.key, ALPNProtocols: ["http/1.1"] }, accept)
      : createTcpServer(accept);
  }

  get isIdle(): boolean {
    return this.faults.size === 0;
  }

  /**
   * Adds a fault. Each fault is matched against the original message. Those that match change it in
   * the order in which they were added.
   */
  add(fault: HttpFault): AppliedFault {
    const applied = { fault, matches: requestRule(fault), removed: new AbortController(), hits: 0 };
    this.faults.add(applied);
    return applied;
  }

  remove(applied: AppliedFault): void {
    this.faults.delete(applied);
    applied.removed.abort();
  }

  close(): void {
    for (const applied of this.faults) this.remove(applied);
    this.server.close();
    this.agent.destroy();
    for (const socket of this.sockets) socket.destroy();
  }

  /** Sniffs the first bytes of a connection to detect HTTP/1. */
  private accept(socket: Socket): void {
    this.sockets.add(socket);
    socket.once("close", () => this.sockets.delete(socket)).on("error", () => {});
    socket.once("data", (first: Buffer) => {
      socket.pause();
      const text = first.toString("latin1");
      if (!HTTP_1.test(text) || HTTP_2.test(text)) {
        this.tunnel(socket, first);
        return;
      }
      socket.unshift(first);
      this.http.emit("connection", socket);
      socket.resume();
    });
  }

  /** Forwards a connection without parsing it. */
  private tunnel(socket: Socket, first: Buffer): void {
    const other = this.connect({ port: this.port, host: socket.localAddress! });
    this.sockets.add(other);
    other.once("close", () => {
      this.sockets.delete(other);
      socket.destroy();
    });
    other.on("error", () => {});
    socket.once("close", () => other.destroy());
    other.write(first);
    socket.pipe(other).pipe(socket);
  }

  private async forward(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const matching = [...this.faults].filter(({ matches }) => matches(incoming));
    const hits = matching.filter(({ fault }) => !fault.responses);
    if (!(await this.abortOrDelay(hits, incoming.socket))) return;
    const changes = hits.map(({ fault }) => fault);
    const { headers, body } = await rewrite(incoming, changes);
    const upstream = request({
      agent: this.agent,
      host: incoming.socket.localAddress,
      port: this.port,
      method: changes.reduce((method, { replace }) => replace?.method || method, incoming.method),
      path: changes.reduce(changeUrl, incoming.url!),
      // node:http also takes a flat list, which its types lack
      headers: headers.flat() as unknown as Record<string, string>,
      setHost: false,
      // Most clients accept header lines that end in a bare LF, as CGI scripts often write them.
      insecureHTTPParser: true,
    });
    const reply = new Promise<IncomingMessage>((resolve, reject) =>
      upstream.once("response", resolve).once("error", reject),
    );
    outgoing.once("close", () => upstream.destroy());
    await Promise.all([
      pipeline(body, upstream),
      reply.then((response) => this.forwardResponse(response, outgoing, matching)),
    ]);
  }

  /**
   * Forwards the pod's response to the client.
   * @param matching the faults that the request has matched
   */
  private async forwardResponse(
    response: IncomingMessage,
    outgoing: ServerResponse,
    matching: readonly AppliedFault[],
  ): Promise<void> {
    const { statusCode = 200, statusMessage } = response;
    const active = matching.filter((applied) => this.faults.has(applied));
    const hits = active.filter(
      ({ fault }) => fault.responses && matchesResponse(fault, statusCode, response.headers),
    );
    if (!(await this.abortOrDelay(hits, outgoing.socket))) return;
    const changes = hits.map(({ fault }) => fault);
    const { headers, body } = await rewrite(response, changes);
    const code = changes.reduce((last, { replace }) => replace?.code || last, statusCode);
    outgoing.sendDate = false;
    outgoing.writeHead(code, code === statusCode ? statusMessage : undefined, headers.flat());
    await pipeline(body, outgoing);
  }

  /**
   * Applies aborts and delays to a message. Delays add up.
   * @returns false if the connection was closed
   */
  private async abortOrDelay(
    hits: readonly AppliedFault[],
    socket: Socket | null,
  ): Promise<boolean> {
    for (const applied of hits) {
      if (!socket || socket.destroyed) break;
      const { abort, delayMs } = applied.fault;
      applied.hits += 1;
      if (abort) {
        socket.destroy();
      } else if (delayMs > 0) {
        await sleep(this.clock, delayMs, applied.removed.signal);
      }
    }
    return socket !== null && !socket.destroyed;
  }
}

/** Returns the changed headers and body of a message. */
async function rewrite(
  message: IncomingMessage,
  changes: readonly HttpFault[],
): Promise<{ headers: HeaderList; body: AsyncIterable<Buffer> }> {
  const headers = changes.reduce(changeHeaders, headerList(message.rawHeaders));
  if (!changes.some(changesBody)) return { headers, body: message };
  const isReplaced = changes.some(({ replace }) => replace?.hasBody);
  const body = changes.reduce(changeBody, await readBody(message, isReplaced));
  const rest = headers.filter(([name]) => !LENGTH.test(name));
  return {
    headers: [...rest, ["Content-Length", String(body.length)]],
    body: (async function* () {
      yield body;
    })(),
  };
}

/** Reads a body. With `discard`, it only drains a body that will be replaced. */
async function readBody(message: AsyncIterable<Buffer>, discard: boolean): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of message) {
    if (discard) continue;
    bytes += chunk.length;
    if (bytes > MAX_BODY_BYTES) {
      throw new Error(`a body of more than ${MAX_BODY_BYTES} bytes can't be patched`);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
