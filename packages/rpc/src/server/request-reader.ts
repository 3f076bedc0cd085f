import type { TLSSocket } from "node:tls";
import type { Headers } from "../http2/hpack-decoder.ts";
import { DEFAULT_WINDOW_BYTES } from "../http2/settings.ts";
import { Deframer, FRAME_HEADER_BYTES } from "../message-frames.ts";
import { Code, RpcError } from "../rpc-error.ts";
import type { CallStream, Session } from "./call-stream.ts";
import { type Failable, IncompleteRequests } from "./incomplete-requests.ts";
import { UploadSlots } from "./upload-slots.ts";

/**
 * Returns the caller's user name, using only the headers and the connection. Rejects with the
 * call's error if authentication fails.
 */
export type Authenticate = (caller: {
  readonly headers: Headers;
  readonly session: Session;
}) => Promise<string>;

/**
 * How much a caller may send on a stream before it has been authenticated. The flow-control window
 * makes it wait there.
 */
export const UNAUTHENTICATED_WINDOW_BYTES = DEFAULT_WINDOW_BYTES;
/** The limit for all incomplete requests on a server that authenticates large ones first. */
export const MAX_UNAUTHENTICATED_BYTES = 32 << 20;
/**
 * The limit on other servers, where legitimate large messages count too. It is raised if it
 * wouldn't hold two messages.
 */
const MAX_INCOMPLETE_BYTES = 128 << 20;
/** Approximate memory overhead of an open call. */
const CALL_BYTES = 4096;

/** The limits that all calls of a router share. */
export class RequestLimits {
  readonly maxMessageBytes: number;
  readonly authenticate: Authenticate | undefined;
  readonly incomplete: IncompleteRequests;
  readonly uploads = new UploadSlots();

  constructor(maxMessageBytes: number, authenticate: Authenticate | undefined) {
    this.maxMessageBytes = maxMessageBytes;
    this.authenticate = authenticate;
    const maxBytes = authenticate
      ? MAX_UNAUTHENTICATED_BYTES
      : Math.max(MAX_INCOMPLETE_BYTES, 2 * maxMessageBytes);
    this.incomplete = new IncompleteRequests(maxBytes);
  }
}

type Upload =
  | { readonly phase: "unauthenticated" | "authenticating" | "complete" }
  | { readonly phase: "waiting" | "sending"; readonly user: string; readonly start: () => void };

const UNAUTHENTICATED: Upload = { phase: "unauthenticated" };
const COMPLETE: Upload = { phase: "complete" };

/**
 * Reads the messages of one call within the router's limits. If the router authenticates, a large
 * message takes these steps:
 *
 *     unauthenticated ── its length arrives ──> authenticating ──> waiting ── a slot is free ──> sending ──> complete
 *
 * The stream's window opens only in `sending`. A message that fits into the first window goes to
 * its handler directly, which authenticates the caller itself. On grpc-js, which hides the length,
 * every message counts as large.
 * `close` must be called when the stream closes.
 */
export class RequestReader implements Failable {
  private readonly limits: RequestLimits;
  private readonly stream: CallStream;
  private readonly call: Failable;
  private readonly single: boolean;
  private readonly onMessage: (message: Buffer) => void;
  private readonly deframer: Deframer;
  private upload = UNAUTHENTICATED;
  private receivedBytes = 0;
  messages = 0;

  /** @param single whether the method takes only one request */
  constructor(
    limits: RequestLimits,
    stream: CallStream,
    call: Failable,
    { single }: { single: boolean },
    onMessage: (message: Buffer) => void,
  ) {
    this.limits = limits;
    this.stream = stream;
    this.call = call;
    this.single = single;
    this.onMessage = onMessage;
    this.deframer = new Deframer(limits.maxMessageBytes);
    if (!limits.authenticate) return;
    this.count();
    if (stream.deliversWholeMessages) this.authenticate(limits.authenticate);
  }

  /** Handles received data. Any error, including one thrown by the handler, fails the call. */
  push(chunk: Buffer): void {
    const { deframer, limits, stream } = this;
    if (stream.ended) return;
    try {
      this.receivedBytes += chunk.length;
      if (
        limits.authenticate &&
        this.receivedBytes > UNAUTHENTICATED_WINDOW_BYTES &&
        this.upload.phase !== "sending"
      ) {
        throw new RpcError(Code.RESOURCE_EXHAUSTED, "the request exceeds its flow-control window");
      }
      deframer.push(chunk, this.deliver);
      if (deframer.empty || stream.closed) return;
      if (this.single && this.messages > 0) throw secondRequest();
      this.keepIncomplete();
    } catch (error) {
      this.fail(error);
    }
  }

  fail(error: unknown): void {
    this.deframer.discard();
    this.close();
    this.call.fail(error);
  }

  close(): void {
    const { upload, limits } = this;
    this.upload = COMPLETE;
    limits.incomplete.delete(this);
    if ("user" in upload) limits.uploads.release(upload.user, upload.start);
  }

  private readonly deliver = (message: Buffer): void => {
    if (this.stream.ended) return;
    if (++this.messages > 1 && this.single) throw secondRequest();
    this.close();
    this.onMessage(message);
  };

  private keepIncomplete(): void {
    const { authenticate } = this.limits;
    if (!authenticate) {
      // A client with a verified certificate may send any number of large messages at a time.
      if (!(this.stream.session.socket as TLSSocket | undefined)?.authorized) this.count();
      return;
    }
    if ("user" in this.upload) return;
    this.count();
    const isLarge =
      FRAME_HEADER_BYTES + this.deframer.announcedBytes > UNAUTHENTICATED_WINDOW_BYTES;
    if (isLarge) this.authenticate(authenticate);
  }

  private authenticate(authenticate: Authenticate): void {
    if (this.upload.phase !== "unauthenticated") return;
    this.upload = { phase: "authenticating" };
    authenticate(this.stream)
      .then((user) => this.queue(user))
      .catch((error) => this.fail(error));
  }

  private queue(user: string): void {
    if (this.upload.phase !== "authenticating") return;
    const start = () => {
      this.upload = { phase: "sending", user, start };
      this.stream.openWindow?.();
    };
    this.upload = { phase: "waiting", user, start };
    this.limits.incomplete.delete(this);
    this.limits.uploads.acquire(user, start);
  }

  private count(): void {
    const { headers, deliversWholeMessages } = this.stream;
    let bytes =
      CALL_BYTES + (deliversWholeMessages ? UNAUTHENTICATED_WINDOW_BYTES : this.deframer.heldBytes);
    for (const name in headers) bytes += name.length + (headers[name]?.length ?? 0);
    this.limits.incomplete.set(this, bytes);
  }
}

const secondRequest = () => new RpcError(Code.INTERNAL, "a unary call has one request");
