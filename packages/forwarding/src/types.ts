import type { Balancer } from "./balancer.ts";

/** An open listening socket. */
export interface Listening {
  /**
   * Called after the backends have changed. Established TCP connections to removed endpoints
   * continue, while UDP flows to them are dropped.
   */
  changed(): void;
  /** Stops accepting connections. Established ones continue. */
  close(): void;
}

/**
 * Returns the argument for net.Server's `listen` or dgram.Socket's `bind`: options with an address,
 * or a net.BoundSocket. For UDP, it may instead return a dgram.Socket that is already bound.
 */
export type Bind = (protocol: "TCP" | "UDP", address: string, port: number) => Promise<object>;

/**
 * An open connection between a client and an endpoint. The relay sets `abort`, and calls `onClosed`
 * when the connection closes.
 */
export interface TrackedConnection {
  /** Aborts the connection. */
  abort: () => void;
  onClosed(): void;
}

/**
 * Decides which clients may connect to which endpoints ("ip:port"). This is the hook for
 * NetworkPolicy enforcement.
 */
export interface Gate {
  /** False while all traffic is allowed, in which case client IPs needn't be looked up. */
  readonly active: boolean;
  allows(protocol: "TCP" | "UDP", client: string, backend: string): boolean;
  /** Tracks a new connection, which is aborted if a later policy denies it. */
  opened(protocol: "TCP" | "UDP", client: () => string, backend: string): TrackedConnection;
}

/** The two sockets of a relayed TCP connection. The backend's may still be connecting. */
export interface MonitoredConnection {
  client: { readonly fd: number };
  backend: { readonly fd: number };
  abort(): void;
}

/** Gets access to the sockets of TCP connections. It needs the raw handles. */
export interface ConnectionMonitor {
  add(connection: MonitoredConnection): void;
  /** Called before either socket is closed. */
  remove(connection: MonitoredConnection): void;
}

/** Preserves the client's source IP, which endpoints see instead of the node's address. */
export interface SourceAddresses {
  /**
   * Calls `done` with the local address to bind when connecting on behalf of a client. Undefined
   * means any node address, which the endpoint then sees as the source.
   */
  of(client: string, done: (address: string | undefined) => void): void;
}

/**
 * Opens listening sockets. The promise rejects with Node's system error if that fails. Tests use an
 * in-memory version.
 */
export interface Sockets {
  listen(
    protocol: "TCP" | "UDP",
    address: string,
    port: number,
    balancer: Balancer,
  ): Promise<Listening>;
}
