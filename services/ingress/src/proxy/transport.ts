import type { Duplex, Readable } from "node:stream";
import type { HeaderList } from "../routing/change.ts";
import type { Protocol } from "../routing/route.ts";

/** One attempt to send a request to a pod. */
export interface Outbound {
  /** The pod's address, as "host:port". */
  address: string;
  protocol: Protocol;
  method: string;
  /** Path and query. */
  path: string;
  /** The request headers. They include "host", but no hop-by-hop headers. */
  headers: HeaderList;
  /** The request body. Undefined if the request has none. */
  body: Readable | undefined;
  /** The protocol that the client wants to upgrade to, such as "websocket". */
  upgrade?: string;
  connectMs: number;
  /** Read timeout between two chunks of the response; 0 means no limit. */
  readMs: number;
  /** Aborts if the client disconnects or the request times out. */
  signal: AbortSignal;
}

export interface Inbound {
  code: number;
  headers: HeaderList;
  body: Readable;
  /** True if the headers ended the response. */
  ended: boolean;
  /** Returns the headers after the body, which are known once it has ended. */
  trailers(): HeaderList;
  /** Set if the pod accepted the upgrade: the socket, and the bytes already read from it. */
  upgraded?: { socket: Duplex; head: Buffer };
}

/** Why an attempt failed. */
export class AttemptError extends Error {
  override name = "AttemptError";
  /** Whether the request is safe to retry on another pod, without being executed twice. */
  readonly retryable: boolean;
  readonly timedOut: boolean;

  constructor(message: string, options: { retryable?: boolean; timedOut?: boolean }) {
    super(message);
    this.retryable = options.retryable ?? false;
    this.timedOut = options.timedOut ?? false;
  }
}

export interface Transport {
  /**
   * Sends a request to a pod, and resolves to its response.
   * @throws AttemptError
   */
  send(outbound: Outbound): Promise<Inbound>;
  close(): void;
}
