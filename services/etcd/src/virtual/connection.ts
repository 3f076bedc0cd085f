import type { Socket } from "node:net";
import type { CallStatus, CallStream, Router, Session } from "@flotilla/rpc/transport";
import {
  type CallEvents,
  type CallHead,
  type Connection,
  callOverHttp2,
  type Headers,
  HpackDecoder,
  type OpenStream,
  type StreamHandler,
  UnsentError,
} from "@flotilla/rpc/transport";

/**
 * Simulates the subset of HTTP/2 that gRPC uses. Like TCP, a connection delivers everything in
 * order or breaks. Both ends are the real code: the calls of `@flotilla/rpc` and the member's
 * routers.
 */
export interface Wire {
  /**
   * Calls `deliver` on the other side, after everything that was sent before. If the connection is
   * broken, it never calls it.
   */
  toServer(deliver: () => void): void;
  toClient(deliver: () => void): void;
  /** Runs code in the client's process, or in the server's. */
  readonly caller: Enter;
  readonly callee: Enter;
}

/**
 * Runs code in a simulated process. It is deferred while the process is paused, and dropped if it
 * has exited.
 */
export type Enter = (code: () => void) => void;

export const runInline: Enter = (code) => code();

/** The wire of a closed connection. */
const CLOSED_WIRE: Wire = { toServer() {}, toClient() {}, caller: runInline, callee: runInline };

/**
 * The flow control window: a sender has to wait while more than this is in flight to one receiver.
 */
const WINDOW_BYTES = 4096;
const MAX_HEADERS_BYTES = 64 << 10;

/** A connection, as seen by the side that has opened it. */
export class SimConnection implements Connection {
  readonly scheme = "http";
  readonly authority = "simulated";
  activityCount = 0;
  established = true;
  private closed = false;
  private wire: Wire;
  private readonly router: () => Pick<Router, "handle"> | undefined;
  private readonly onClosed: () => void;
  private readonly open = new Set<ClientEnd>();
  /** The session that is shared by all of the server's calls on this connection. */
  private readonly serverSide = { socket: {} as Socket, destroyed: false };

  /**
   * Creates a connection whose calls travel over `wire` to the server's router.
   * @param onClosed called as soon as the connection is closed, whatever the state of the processes
   *   at its ends
   */
  constructor(wire: Wire, router: () => Pick<Router, "handle"> | undefined, onClosed = () => {}) {
    const toClient = (deliver: () => void) =>
      wire.toClient(() => {
        this.activityCount++;
        deliver();
      });
    this.wire = { ...wire, toClient };
    this.router = router;
    this.onClosed = onClosed;
  }

  /**
   * Starts the handshake: the connection counts as established once the other side has responded.
   * Then `up` is called.
   */
  establish(up: () => void): void {
    this.established = false;
    this.ping(() => {
      if (this.closed) return;
      this.established = true;
      up();
    });
  }

  get usable(): boolean {
    return !this.closed;
  }

  call(head: CallHead, events: CallEvents): OpenStream {
    return callOverHttp2(this, head, events);
  }

  request(block: Buffer, handler: StreamHandler): OpenStream {
    const headers = new HpackDecoder({
      maxTableBytes: 0,
      maxHeadersBytes: MAX_HEADERS_BYTES,
    }).decode(block);
    const client = new ClientEnd(this.wire, headers, handler, this.serverSide);
    if (this.closed) {
      queueMicrotask(() => client.over(new UnsentError(new Error("connect ECONNREFUSED"))));
      return client;
    }
    this.open.add(client);
    client.onOver = () => this.open.delete(client);
    this.wire.toServer(() => {
      if (!client.server.closed) this.router()?.handle(client.server);
    });
    return client;
  }

  ping(onAck: () => void): void {
    this.wire.toServer(() => this.wire.toClient(onAck));
  }

  /** Called once, when the connection breaks or is closed. */
  onClose: (cause: Error) => void = () => {};

  /** Breaks the connection for both sides. */
  close(cause = new Error("read ECONNRESET")): void {
    if (this.closed) return;
    this.closed = true;
    this.onClosed();
    const { caller, callee } = this.wire;
    const error = this.established ? cause : new UnsentError(cause);
    // A paused caller runs this after `onClose` has been cleared.
    const { onClose } = this;
    caller(() => onClose(error));
    for (const client of [...this.open]) {
      caller(() => client.over(error));
      callee(() => client.server.over());
    }
    // A caller may retain the closed connection, and through it every process that has ever exited.
    this.open.clear();
    this.wire = CLOSED_WIRE;
    this.onClose = () => {};
  }
}

/** A call's stream, as the caller sees it. */
class ClientEnd implements OpenStream {
  readonly server: ServerEnd;
  readonly handler: StreamHandler;
  waitingBytes = 0;
  closed = false;
  onOver: () => void = () => {};
  private ended = false;
  private readonly pendingWriteCallbacks = new Set<() => void>();
  private readonly wire: Wire;

  constructor(wire: Wire, headers: Headers, handler: StreamHandler, session: Session) {
    this.wire = wire;
    this.handler = handler;
    this.server = new ServerEnd(this, wire, headers, session);
  }

  write(data: Uint8Array, end: boolean, taken: () => void = () => {}): void {
    if (this.closed || this.ended) return taken();
    this.ended = end;
    this.pendingWriteCallbacks.add(taken);
    const copy = Buffer.from(data);
    this.waitingBytes += copy.length;
    this.wire.toServer(() => {
      if (!this.server.closed) this.server.onData(copy);
      // Overwrites the chunk, because the real connection reuses its memory. Code that has kept the
      // chunk instead of copying it then fails.
      copy.fill(0xdd);
      this.waitingBytes -= copy.length;
      if (this.pendingWriteCallbacks.delete(taken)) taken();
      if (end && !this.server.closed) this.server.onEnd();
    });
  }

  cancel(): void {
    if (this.closed) return;
    this.wire.toServer(() => this.server.over());
    this.over(undefined);
  }

  /** Does nothing, because simulated clients always read immediately. */
  pause(): void {}
  resume(): void {}

  over(error: Error | undefined): void {
    if (this.closed) return;
    this.closed = true;
    for (const taken of this.pendingWriteCallbacks) taken();
    this.pendingWriteCallbacks.clear();
    this.onOver();
    this.handler.closed(error);
  }
}

/** A call's stream, as the server sees it. */
class ServerEnd implements CallStream {
  readonly headers: Headers;
  readonly session: Session;
  onData: (chunk: Buffer) => void = () => {};
  onEnd: () => void = () => {};
  onClose: () => void = () => {};
  onDrain: () => void = () => {};
  opened = false;
  ended = false;
  closed = false;
  full = false;
  waitingBytes = 0;
  private readonly client: ClientEnd;
  private readonly wire: Wire;

  constructor(client: ClientEnd, wire: Wire, headers: Headers, session: Session) {
    this.session = session;
    this.client = client;
    this.wire = wire;
    this.headers = headers;
  }

  open(): void {
    if (this.closed || this.opened) return;
    this.opened = true;
    this.sendHeaders({});
  }

  write(data: Buffer): void {
    if (this.closed || this.ended) return;
    this.open();
    const copy = Buffer.from(data);
    this.waitingBytes += copy.length;
    this.full ||= this.waitingBytes > WINDOW_BYTES;
    this.wire.toClient(() => {
      if (!this.client.closed) this.client.handler.data(copy);
      copy.fill(0xdd);
      this.waitingBytes -= copy.length;
      if (!this.full || this.waitingBytes > 0) return;
      this.full = false;
      if (!this.closed) this.onDrain();
    });
  }

  respond(data: Buffer): void {
    this.write(data);
    this.end();
  }

  reject(status: CallStatus): void {
    this.end(status);
  }

  end({ code, message, metadata }: CallStatus = { code: "0", message: "" }): void {
    if (this.closed || this.ended) return;
    this.open();
    this.ended = true;
    this.sendHeaders({ ...metadata, "grpc-status": code, "grpc-message": message });
    this.wire.toClient(() => this.client.over(undefined));
    this.over();
  }

  over(): void {
    if (this.closed) return;
    this.closed = true;
    this.onClose();
  }

  private sendHeaders(headers: Headers): void {
    this.wire.toClient(() => {
      if (!this.client.closed) this.client.handler.headers(headers);
    });
  }
}
