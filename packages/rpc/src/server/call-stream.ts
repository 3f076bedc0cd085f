import type { Socket } from "node:net";
import type { Headers } from "../http2/hpack-decoder.ts";
import type { Metadata } from "../rpc-error.ts";

/** The connection on which a call arrived. All calls of a connection have the same object. */
export interface Session {
  readonly socket: Socket;
  readonly destroyed: boolean;
  /**
   * Marks the connection as authenticated, so that a flood of anonymous connections can't evict it.
   */
  markAuthenticated?(): void;
}

export interface CallStatus {
  readonly code: string;
  readonly message: string;
  /** Further trailers to send. */
  readonly metadata?: Metadata;
}

/**
 * The stream of one call, as a gRPC server needs it: on grpc-js, on our own HTTP/2 (`stream.ts`),
 * or simulated. Calling methods of a closed stream has no effect.
 */
export interface CallStream {
  readonly headers: Headers;
  readonly session: Session;
  /** True if nothing more is sent or received. */
  readonly closed: boolean;
  /** True if the response headers have been sent. */
  readonly opened: boolean;
  /** True if the response is complete, even if some of it is still buffered. */
  readonly ended: boolean;
  /** True if nothing more should be written until `onDrain` is called. */
  readonly full: boolean;
  /** Number of written bytes buffered because the client reads slowly. */
  readonly waitingBytes: number;
  /**
   * Called with received data. The chunk is valid only during the call, because its memory is
   * reused.
   */
  onData: (chunk: Buffer) => void;
  /** Called when the client half-closes the stream. */
  onEnd: () => void;
  onClose: () => void;
  onDrain: () => void;
  /**
   * True if the length of a message is unknown until all of it has been received. Nothing is
   * received before `openWindow`.
   */
  readonly deliversWholeMessages?: boolean;
  /**
   * Enlarges the small flow-control window of an unauthenticated caller. Absent on streams without
   * flow control.
   */
  openWindow?(): void;
  open(): void;
  write(data: Buffer): void;
  /** Ends the response. Without a status, the call was successful. */
  end(status?: CallStatus): void;
  /**
   * Returns a pooled buffer for the response, if that is faster than allocating. It is reused once
   * the response has been sent.
   */
  borrow?(sizeBytes: number): Buffer | undefined;
  /** Sends a complete successful response with a single message. */
  respond(data: Buffer): void;
  /** Sends a Trailers-Only response with an error status. */
  reject(status: CallStatus): void;
}
