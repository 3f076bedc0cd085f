import { assert } from "./assert.ts";
import type { Clock, Timer } from "./clock.ts";

/**
 * Identifies a TCP connection. A socket, the TLS socket on top of it and the socket of an HTTP/2
 * request all have these fields.
 */
export interface ConnectionAddresses {
  readonly localAddress?: string | undefined;
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
}

/** The subset of `net.Socket` that the limiter needs. */
export interface LimitedSocket extends ConnectionAddresses {
  readonly bytesRead: number;
  destroy(): unknown;
  once(event: "close", listener: () => void): unknown;
}

/** The subset of Node's TCP, TLS, HTTP and HTTP/2 servers that the limiter needs. */
export interface LimitedServer {
  // biome-ignore lint/suspicious/noExplicitAny: matches EventEmitter's signature
  on(event: string, listener: (socket: any) => void): unknown;
}

export interface ConnectionLimits {
  readonly maxUnauthenticated: number;
  readonly maxAuthenticated: number;
  /**
   * How many bytes all unauthenticated connections together may have sent. It applies only if the
   * limiter has a clock.
   */
  readonly maxUnauthenticatedBytes: number;
}

/**
 * An idle TLS connection takes about 50 KB, so the unauthenticated ones take about 100 MB at most.
 */
const DEFAULT_LIMITS: ConnectionLimits = {
  maxUnauthenticated: 2048,
  maxAuthenticated: 16_384,
  maxUnauthenticatedBytes: 32 << 20,
};
const CHECK_INTERVAL_MS = 100;
/**
 * With at most this many unauthenticated connections, their bytes aren't checked, so that an idle
 * server needs no timer.
 */
const MAX_UNCHECKED = 8;

interface Tracked {
  readonly socket: LimitedSocket;
  readonly address: string;
  pool: Pool;
}

/**
 * Bounds the connections of a server. Refusing new connections at the limit would let one client
 * lock all others out. Instead, the oldest connection of the address that has the most is closed.
 * Unauthenticated connections have their own limit, so they never displace authenticated ones. A
 * verified client certificate counts as authentication. Unix sockets aren't limited, because their
 * file permissions decide who can connect.
 */
export class ConnectionLimiter {
  private readonly connections = new Map<string, Tracked>();
  private readonly unauthenticated = new Pool();
  private readonly authenticated = new Pool();
  private readonly limits: ConnectionLimits;
  private readonly clock: Clock | undefined;
  private timer: Timer | undefined;

  /**
   * Starts to apply the limits to the server's new connections.
   * @param clock needed by servers that accept large headers, which Node buffers before the server
   *   sees the request
   */
  constructor(server: LimitedServer, clock?: Clock, limits: Partial<ConnectionLimits> = {}) {
    this.clock = clock;
    this.limits = { ...DEFAULT_LIMITS, ...limits };
    server.on("connection", (socket: LimitedSocket) => this.accept(socket));
    server.on("secureConnection", (socket: ConnectionAddresses & { authorized: boolean }) => {
      if (socket.authorized) this.markAuthenticated(socket);
    });
  }

  /** Records that the client has proven its identity on this connection. */
  markAuthenticated(socket: ConnectionAddresses): void {
    if (this.unauthenticated.size === 0) return;
    const connection = this.connections.get(getConnectionKey(socket));
    if (connection?.pool !== this.unauthenticated) return;
    this.unauthenticated.delete(connection);
    connection.pool = this.authenticated;
    this.add(connection, this.limits.maxAuthenticated);
  }

  private accept(socket: LimitedSocket): void {
    if (socket.remoteAddress === undefined) return;
    const key = getConnectionKey(socket);
    const connection: Tracked = {
      socket,
      address: socket.remoteAddress,
      pool: this.unauthenticated,
    };
    this.connections.set(key, connection);
    socket.once("close", () => {
      // The client may have reused its port before this event arrived.
      if (this.connections.get(key) === connection) this.connections.delete(key);
      connection.pool.delete(connection);
      this.updateTimer();
    });
    this.add(connection, this.limits.maxUnauthenticated);
  }

  private add(connection: Tracked, maxSize: number): void {
    const { pool } = connection;
    pool.add(connection);
    if (pool.size > maxSize) evict(pool.oldestOfBusiestAddress());
    this.updateTimer();
  }

  private updateTimer(): void {
    if (this.unauthenticated.size > MAX_UNCHECKED) {
      this.timer ??= this.clock?.setInterval(() => this.checkBytes(), CHECK_INTERVAL_MS);
      return;
    }
    this.timer?.cancel();
    this.timer = undefined;
  }

  /**
   * Closes the unauthenticated connections that have sent the most, until the rest is within the
   * limit.
   */
  private checkBytes(): void {
    const senders = this.unauthenticated
      .all()
      .map((connection) => ({ connection, bytes: connection.socket.bytesRead }));
    let totalBytes = 0;
    for (const { connection, bytes } of senders.sort((a, b) => a.bytes - b.bytes)) {
      totalBytes += bytes;
      if (totalBytes > this.limits.maxUnauthenticatedBytes) evict(connection);
    }
  }
}

function evict(connection: Tracked): void {
  connection.pool.delete(connection);
  connection.socket.destroy();
}

const getConnectionKey = ({ localAddress, remoteAddress, remotePort }: ConnectionAddresses) =>
  `${localAddress} ${remoteAddress} ${remotePort}`;

/** Connections by their remote address, each group in the order of arrival. */
class Pool {
  private readonly byAddress = new Map<string, Set<Tracked>>();
  size = 0;

  add(connection: Tracked): void {
    const group = this.byAddress.get(connection.address) ?? new Set();
    this.byAddress.set(connection.address, group.add(connection));
    this.size++;
  }

  delete(connection: Tracked): void {
    const group = this.byAddress.get(connection.address);
    if (!group?.delete(connection)) return;
    if (group.size === 0) this.byAddress.delete(connection.address);
    this.size--;
  }

  all(): Tracked[] {
    return [...this.byAddress.values()].flatMap((group) => [...group]);
  }

  /**
   * Returns the oldest connection of the address that has the most connections. The pool must not
   * be empty.
   */
  oldestOfBusiestAddress(): Tracked {
    let busiest = new Set<Tracked>();
    for (const group of this.byAddress.values()) if (group.size > busiest.size) busiest = group;
    const [oldest] = busiest;
    assert(oldest, "the pool is empty");
    return oldest;
  }
}
