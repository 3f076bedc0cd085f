import type { Socket } from "node:net";
import type * as grpc from "@grpc/grpc-js";
import { type GrpcJs, passThrough } from "../grpc-js/load.ts";
import { fromGrpcJs, toGrpcJs } from "../grpc-js/metadata.ts";
import type { Headers } from "../http2/hpack-decoder.ts";
import { MAX_STREAMS } from "../http2/limits.ts";
import { FRAME_HEADER_BYTES, frame } from "../message-frames.ts";
import { decodeMessage } from "../rpc-error.ts";
import type { CallStatus, CallStream, Session } from "./call-stream.ts";
import type { Router } from "./router.ts";

type Stream = grpc.ServerDuplexStream<Buffer, Buffer>;

export interface GrpcJsConnectionOptions {
  /** Called when a caller has authenticated. */
  readonly onAuthenticated: () => void;
  /**
   * How often to ping the client. A client that doesn't respond within this time is disconnected.
   */
  readonly keepaliveMs: number | undefined;
}

/**
 * Serves a router on one accepted socket with grpc-js. Each connection has its own grpc-js server,
 * because grpc-js doesn't expose a call's socket, which handlers need for the client certificate.
 */
export class GrpcJsServerConnection implements Session {
  readonly socket: Socket;
  readonly markAuthenticated: () => void;
  private readonly server: grpc.Server;

  constructor(
    library: GrpcJs,
    socket: Socket,
    router: Router,
    { onAuthenticated, keepaliveMs }: GrpcJsConnectionOptions,
  ) {
    this.socket = socket;
    this.markAuthenticated = onAuthenticated;

    this.server = new library.Server({
      "grpc.enable_channelz": 0,
      "grpc.max_concurrent_streams": MAX_STREAMS,
      "grpc.max_receive_message_length": router.maxMessageBytes,
      ...(keepaliveMs !== undefined && {
        "grpc.keepalive_time_ms": keepaliveMs,
        "grpc.keepalive_timeout_ms": keepaliveMs,
      }),
    });

    const handle = (stream: Stream) => {
      const call = new GrpcJsCallStream(library, stream, this);
      router.handle(call);
      // A router that authenticates opens the window itself.
      if (router.authenticates) return;
      onAuthenticated();
      call.openWindow();
    };
    // All four kinds of methods are the same on the wire, and the router checks the number of
    // requests.
    for (const path of router.stats.keys()) {
      this.server.register(path, handle, passThrough, passThrough, "bidi");
    }

    // The listener has already done the TLS handshake.
    this.server
      .createConnectionInjector(library.ServerCredentials.createInsecure())
      .injectConnection(socket);
  }

  get destroyed(): boolean {
    return this.socket.destroyed;
  }

  /** Stops accepting calls, and closes the connection once in-flight calls have finished. */
  drain(): void {
    this.server.tryShutdown(() => {});
  }

  close(): void {
    this.socket.destroy();
  }
}

const ignore = () => {};

class GrpcJsCallStream implements CallStream {
  readonly headers: Headers;
  readonly session: Session;
  readonly deliversWholeMessages = true;
  closed = false;
  opened = false;
  ended = false;
  waitingBytes = 0;
  onData: (chunk: Buffer) => void = ignore;
  onEnd: () => void = ignore;
  onClose: () => void = ignore;
  onDrain: () => void = ignore;
  private readonly library: GrpcJs;
  private readonly stream: Stream;

  constructor(library: GrpcJs, stream: Stream, session: Session) {
    this.library = library;
    this.stream = stream;
    this.session = session;
    this.headers = { ...fromGrpcJs(stream.metadata), ":path": stream.getPath() };
    stream.on("drain", () => this.onDrain());
    // Despite its name, grpc-js emits this event at the end of every call.
    stream.once("cancelled", () => {
      this.closed = true;
      this.onClose();
    });
  }

  get full(): boolean {
    return this.stream.writableNeedDrain;
  }

  /** Starts to read requests. Until then, HTTP/2's flow control holds the client back. */
  openWindow(): void {
    this.stream.on("data", (message: Buffer) => void (this.closed || this.onData(frame(message))));
    this.stream.on("end", () => void (this.closed || this.onEnd()));
  }

  open(): void {
    if (this.opened || this.closed || this.ended) return;
    this.opened = true;
    this.stream.sendMetadata(new this.library.Metadata());
  }

  write(framed: Buffer): void {
    if (this.closed || this.ended) return;
    this.opened = true;
    // etcd sends several messages with one write.
    for (let at = 0; at < framed.length;) {
      const length = framed.readUInt32BE(at + 1);
      at += FRAME_HEADER_BYTES + length;
      this.waitingBytes += length;
      this.stream.write(framed.subarray(at - length, at), () => {
        this.waitingBytes -= length;
      });
    }
  }

  end(status?: CallStatus): void {
    if (this.closed || this.ended) return;
    this.ended = true;
    if (!status) return void this.stream.end();
    const metadata = toGrpcJs(this.library, status.metadata ?? {});
    this.stream.emit("error", {
      code: Number(status.code),
      details: decodeMessage(status.message),
      metadata,
    });
  }

  respond(framed: Buffer): void {
    this.write(framed);
    this.end();
  }

  reject(status: CallStatus): void {
    this.end(status);
  }
}
