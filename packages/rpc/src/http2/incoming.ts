import { FrameReader } from "./frame-reader.ts";
import { ConnectionError, ERROR, encodeAck, FLAG, FRAME } from "./frames.ts";
import { HeaderBlocks } from "./header-blocks.ts";
import { type DecoderLimits, type Headers, HpackDecoder } from "./hpack-decoder.ts";
import { checkPing, readGoaway, readIncrement, readReset, stripPadding } from "./payloads.ts";
import { readSettings, type Setting } from "./settings.ts";

export interface IncomingLimits extends DecoderLimits {
  /** The longest payload of a frame. */
  readonly maxFrameBytes: number;
  /** The longest header block before it is decoded. */
  readonly maxBlockBytes: number;
}

/** Handles the peer's frames on one end of a connection. The methods may throw ConnectionErrors. */
export interface IncomingHandler {
  /**
   * Called for a DATA frame. `body` is valid only during the call. `size` counts against the
   * flow-control windows and includes padding.
   */
  data(stream: number, flags: number, body: Buffer, size: number): void;
  /**
   * Called for a complete header block. `flags` come from its HEADERS frame. The headers may be
   * shared with other calls.
   */
  headers(stream: number, flags: number, headers: Headers): void;
  reset(stream: number, code: number): void;
  settings(settings: readonly Setting[]): void;
  /** Called when the peer can receive more bytes. Stream 0 is the whole connection. */
  windowUpdate(stream: number, moreBytes: number): void;
  /** Called when the peer accepts no more streams. It has not processed any stream after `last`. */
  goaway(last: number): void;
  /** Called for a PING ACK. */
  pong(): void;
  /**
   * Sends an ACK. The handler must bound the queued ACKs, because a peer could request them without
   * reading any.
   */
  sendAck(ack: Buffer): void;
}

/**
 * The receiving half of an HTTP/2 connection (RFC 9113), shared by client and server. It splits
 * bytes into frames, rejects protocol violations common to both sides, and dispatches the rest. It
 * also owns the HPACK table and incomplete header blocks.
 */
export class Incoming {
  private readonly handler: IncomingHandler;
  private readonly reader: FrameReader;
  private readonly blocks: HeaderBlocks;
  private readonly decoder: HpackDecoder;
  private stopped = false;
  /** How many frames have been read. */
  frames = 0;

  constructor(limits: IncomingLimits, handler: IncomingHandler) {
    this.handler = handler;
    this.reader = new FrameReader(limits.maxFrameBytes, (type, flags, stream, payload) =>
      this.frame(type, flags, stream, payload),
    );
    this.blocks = new HeaderBlocks(limits.maxBlockBytes, (stream, flags, block) =>
      this.headers(stream, flags, block),
    );
    this.decoder = new HpackDecoder(limits);
  }

  /**
   * Reads a chunk, whose memory may be reused afterwards.
   * @throws ConnectionError, and everything that the handler throws. After an error nothing more
   *   may be read
   */
  read(chunk: Buffer): void {
    this.reader.read(chunk);
  }

  /** Stops dispatching frames, even those of the current chunk, when the connection closes. */
  stop(): void {
    this.stopped = true;
  }

  private frame(type: number, flags: number, stream: number, payload: Buffer): void {
    if (this.stopped) return;
    this.frames++;
    this.blocks.check(type, stream);

    switch (type) {
      case FRAME.data:
        return this.handler.data(
          clientStreamId(stream),
          flags,
          stripPadding(flags, payload),
          payload.length,
        );
      case FRAME.headers:
        return this.blocks.begin(flags, clientStreamId(stream), payload);
      case FRAME.continuation:
        return this.blocks.continue(flags, payload);
      case FRAME.reset:
        return this.handler.reset(stream, readReset(stream, payload));
      case FRAME.settings:
        return this.settings(flags, readSettings(stream, payload));
      case FRAME.ping:
        checkPing(stream, payload);
        return flags & FLAG.ack
          ? this.handler.pong()
          : this.handler.sendAck(encodeAck(FRAME.ping, payload));
      case FRAME.windowUpdate:
        return this.handler.windowUpdate(stream, readIncrement(payload));
      case FRAME.goaway:
        return this.handler.goaway(readGoaway(stream, payload));
      case FRAME.pushPromise:
        throw new ConnectionError(ERROR.protocol, "a push that was not allowed");
      default: // PRIORITY and unknown frames are ignored (§4.1)
    }
  }

  private headers(stream: number, flags: number, block: Buffer): void {
    // Blocks of ended streams must be decoded, too, because every block can change the table.
    this.handler.headers(stream, flags, this.decoder.decode(block));
  }

  private settings(flags: number, settings: readonly Setting[]): void {
    if (flags & FLAG.ack) return;
    this.handler.settings(settings);
    this.handler.sendAck(encodeAck(FRAME.settings));
  }
}

/**
 * Returns the stream's id. Since push is disabled, clients open all streams, and their ids are odd
 * (§5.1.1).
 * @throws ConnectionError if the id is even
 */
function clientStreamId(stream: number): number {
  if (stream % 2 === 0) throw new ConnectionError(ERROR.protocol, "a stream that no client opens");
  return stream;
}
