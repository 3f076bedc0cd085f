import type * as grpc from "@grpc/grpc-js";
import { type GrpcJs, passThrough } from "../grpc-js/load.ts";
import { toGrpcJs } from "../grpc-js/metadata.ts";
import { FRAME_HEADER_BYTES } from "../message-frames.ts";
import { Code, RpcError } from "../rpc-error.ts";
import { type CallEvents, type CallHead, malformedResponse } from "./call.ts";
import type { OpenStream } from "./stream.ts";

/** What a call reports to its connection. */
export interface CallOwner {
  /** Called for everything that arrives from the server. */
  onActivity(): void;
  /** Converts a status other than OK. */
  toRpcError(status: grpc.StatusObject): RpcError;
  onClose(): void;
}

type Stream = grpc.ClientDuplexStream<Buffer, Buffer>;

/**
 * One call on a grpc-js client. Every method is called as a bidirectional stream, since all four
 * kinds are the same on the wire. Invariant: `events.onClose` and every `onFlushed` callback are
 * called exactly once.
 */
export class GrpcJsCall implements OpenStream {
  waitingBytes = 0;
  private readonly head: CallHead;
  private readonly events: CallEvents;
  private readonly owner: CallOwner;
  private stream: Stream | undefined;
  /** Operations queued until grpc-js has loaded. */
  private readonly deferred: ((stream: Stream) => void)[] = [];
  private readonly unwritten = new Set<() => void>();
  private ended = false;

  constructor(head: CallHead, events: CallEvents, owner: CallOwner) {
    this.head = head;
    this.events = events;
    this.owner = owner;
  }

  start(library: GrpcJs, client: grpc.Client): void {
    if (this.ended) return;
    try {
      // grpc-js overwrites user-agent, so the caller's value travels in the header that gRPC-Web
      // uses for the same reason.
      const { "user-agent": userAgent, ...others } = this.head.metadata;
      const metadata = userAgent === undefined ? others : { ...others, "x-user-agent": userAgent };
      this.listenTo(
        client.makeBidiStreamRequest(
          this.head.path,
          passThrough,
          passThrough,
          toGrpcJs(library, metadata),
        ),
      );
    } catch (cause) {
      queueMicrotask(() =>
        this.end(
          new RpcError(Code.INTERNAL, `invalid call: ${(cause as Error).message}`, {}, { cause }),
        ),
      );
    }
  }

  write(framed: Buffer, end: boolean, onFlushed?: () => void): void {
    if (this.ended) return onFlushed?.();
    // A caller that passes `onFlushed` reuses its buffer, and grpc-js may still read the message
    // after the call was canceled.
    const message = (onFlushed ? Buffer.from(framed) : framed).subarray(FRAME_HEADER_BYTES);
    const written = () => {
      if (!this.unwritten.delete(written)) return;
      this.waitingBytes -= framed.length;
      onFlushed?.();
    };
    this.unwritten.add(written);
    this.waitingBytes += framed.length;
    this.withStream((stream) => {
      if (framed.length > 0) {
        stream.write(message, written);
      } else {
        written();
      }
      if (end) stream.end();
    });
  }

  cancel(): void {
    this.end(new RpcError(Code.CANCELLED, "the call was cancelled"));
  }

  pause(): void {
    this.withStream((stream) => stream.pause());
  }

  resume(): void {
    this.withStream((stream) => stream.resume());
  }

  /** Completes the call immediately. If it is still in flight, the server sees it as canceled. */
  end(error: RpcError | undefined): void {
    if (this.ended) return;
    this.ended = true;
    this.stream?.cancel();
    // grpc-js 1.14 opens the HTTP/2 stream a few microtasks after the call has started, even if it
    // was canceled in between (`ResolvingCall.getConfig`). The server would keep that call forever.
    if (error) setImmediate(() => this.stream?.cancel());
    for (const written of [...this.unwritten]) written();
    this.owner.onClose();
    this.events.onClose(error);
  }

  private withStream(action: (stream: Stream) => void): void {
    if (this.stream) {
      action(this.stream);
    } else {
      this.deferred.push(action);
    }
  }

  private listenTo(stream: Stream): void {
    this.stream = stream;
    let error: RpcError | undefined;
    stream.on("metadata", () => this.owner.onActivity());
    stream.on("data", (message: Buffer) => this.receive(message));
    // The status event repeats the error.
    stream.on("error", () => {});
    stream.on("status", (status: grpc.StatusObject) => {
      if (status.code !== Code.OK) error = this.owner.toRpcError(status);
    });
    // The status may overtake messages that wait in a paused stream, but this event follows both.
    stream.on("end", () => this.end(error));
    for (const action of this.deferred.splice(0)) action(stream);
  }

  private receive(message: Buffer): void {
    if (this.ended) return;
    this.owner.onActivity();
    try {
      this.events.onMessage(message);
    } catch (error) {
      this.end(malformedResponse(error));
    }
  }
}
