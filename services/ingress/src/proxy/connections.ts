import type { Http2Session } from "node:http2";
import type { Server, Socket } from "node:net";
import type { Clock, Timer } from "@flotilla/base";

/**
 * How long in-flight requests may continue after their port is closed. Processes must exit within
 * 10 s of being stopped.
 */
const DRAIN_TIMEOUT_MS = 8_000;
/**
 * The idle timeout of a connection, as nginx's keepalive_timeout. The headers of the next request
 * must be complete by then.
 */
export const IDLE_MS = 75_000;

/** Tracks a port's connections so that they can be drained on shutdown, and closes idle ones. */
export class Connections {
  private readonly clock: Clock;
  /** Connections of HTTP/1.1 with the number of their requests in progress. */
  private readonly sockets = new Map<Socket, number>();
  private readonly sessions = new Set<Http2Session>();
  /**
   * The connections without a request in progress. Node's `headersTimeout` only applies to servers
   * that listen themselves.
   */
  private readonly idle = new Map<Socket | Http2Session, Timer>();
  private closing = false;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Adds a connection of HTTP/1.1. */
  opened(socket: Socket): void {
    this.sockets.set(socket, 0);
    this.startIdleTimer(socket);
    socket.on("close", () => {
      this.sockets.delete(socket);
      this.cancelIdleTimer(socket);
    });
  }

  /** Tracks an HTTP/2 session. Once closed, it terminates by itself after its last stream. */
  session(session: Http2Session): void {
    this.sessions.add(session);
    this.startIdleTimer(session);
    let streams = 0;
    session.on("stream", (stream) => {
      streams++;
      this.cancelIdleTimer(session);
      stream.on("close", () => {
        if (--streams === 0 && !session.destroyed) this.startIdleTimer(session);
      });
    });
    session.on("close", () => {
      this.sessions.delete(session);
      this.cancelIdleTimer(session);
    });
  }

  requestStarted(socket: Socket): void {
    const requests = this.sockets.get(socket);
    if (requests !== undefined) this.sockets.set(socket, requests + 1);
    this.cancelIdleTimer(socket);
  }

  requestFinished(socket: Socket): void {
    const requests = this.sockets.get(socket);
    if (requests === undefined) return;
    this.sockets.set(socket, requests - 1);
    if (this.closing && requests === 1) socket.destroySoon();
    if (requests === 1) this.startIdleTimer(socket);
  }

  private startIdleTimer(connection: Socket | Http2Session): void {
    this.idle.set(
      connection,
      this.clock.setTimeout(() => connection.destroy(), IDLE_MS),
    );
  }

  private cancelIdleTimer(connection: Socket | Http2Session): void {
    this.idle.get(connection)?.cancel();
    this.idle.delete(connection);
  }

  /** Drains all connections, destroying those that exceed the timeout. */
  async close(server: Server): Promise<void> {
    this.closing = true;
    const closed = new Promise((resolve) => server.close(resolve));
    for (const [socket, requests] of this.sockets) if (requests === 0) socket.destroySoon();
    for (const session of this.sessions) session.close();
    const timer = this.clock.setTimeout(() => {
      for (const socket of this.sockets.keys()) socket.destroy();
      for (const session of this.sessions) session.destroy();
    }, DRAIN_TIMEOUT_MS);
    await closed;
    timer.cancel();
  }
}
