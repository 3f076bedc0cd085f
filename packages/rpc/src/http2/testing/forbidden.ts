import { ERROR, encodeFrame, FLAG, FRAME, frameHeader, numberFrame } from "../frames.ts";
import { encodeIndexed, LITERAL, literal, tableSize } from "../hpack-encoder.ts";
import { SETTING, settingsFrame } from "../settings.ts";
import { FIRST_DYNAMIC } from "../static-table.ts";

/**
 * Bytes that neither end of a connection may accept while stream 1 is open, and the error that they
 * must cause.
 */
export interface Forbidden {
  readonly what: string;
  readonly bytes: Buffer;
  /** The error code (RFC 9113, §7). */
  readonly code: number;
}

const { protocol, flowControl, frameSize, compression, enhanceYourCalm } = ERROR;
const PART_BYTES = 16_384;
const times = (count: number, bytes: Buffer) => Buffer.alloc(count * bytes.length, bytes);
const headers = (block: Buffer, flags: number = FLAG.endHeaders) =>
  encodeFrame(FRAME.headers, flags, 1, block);
const continuation = (bytes: number) => encodeFrame(FRAME.continuation, 0, 1, Buffer.alloc(bytes));
const forbidden = (what: string, code: number, ...frames: Buffer[]): Forbidden => ({
  what,
  code,
  bytes: Buffer.concat(frames),
});

export const FORBIDDEN: readonly Forbidden[] = [
  forbidden("a frame of 16 MiB", frameSize, frameHeader(FRAME.data, 0, 1, 2 ** 24 - 1)),
  forbidden("an unknown frame of 16 MiB", frameSize, frameHeader(99, 0, 0, 2 ** 24 - 1)),
  forbidden("DATA on stream 0", protocol, encodeFrame(FRAME.data, 0, 0, Buffer.from("x"))),
  forbidden("DATA of an idle stream", protocol, encodeFrame(FRAME.data, 0, 99, Buffer.from("x"))),
  forbidden(
    "DATA with more padding than bytes",
    protocol,
    encodeFrame(FRAME.data, FLAG.padded, 1, Buffer.of(3, 0, 0)),
  ),
  forbidden(
    "padded DATA without a padding's length",
    protocol,
    encodeFrame(FRAME.data, FLAG.padded, 1, Buffer.alloc(0)),
  ),
  forbidden(
    "HEADERS on stream 0",
    protocol,
    encodeFrame(FRAME.headers, FLAG.endHeaders, 0, Buffer.of(0x82)),
  ),
  forbidden(
    "HEADERS of a stream no client opens",
    protocol,
    encodeFrame(FRAME.headers, FLAG.endHeaders, 2, Buffer.of(0x82)),
  ),
  forbidden(
    "HEADERS with more padding than bytes",
    protocol,
    headers(Buffer.of(9, 0x82), FLAG.endHeaders | FLAG.padded),
  ),
  forbidden(
    "HEADERS too short for their priority",
    frameSize,
    headers(Buffer.alloc(4), FLAG.endHeaders | FLAG.priority),
  ),
  forbidden("CONTINUATION without HEADERS", protocol, continuation(1)),
  forbidden(
    "a PING within a header block",
    protocol,
    headers(Buffer.of(0x82), 0),
    encodeFrame(FRAME.ping, 0, 0, Buffer.alloc(8)),
  ),
  forbidden(
    "DATA within a header block",
    protocol,
    headers(Buffer.of(0x82), 0),
    encodeFrame(FRAME.data, 0, 1, Buffer.from("x")),
  ),
  forbidden(
    "a header block within another",
    protocol,
    headers(Buffer.of(0x82), 0),
    headers(Buffer.of(0x82)),
  ),
  forbidden(
    "CONTINUATION of another stream",
    protocol,
    headers(Buffer.of(0x82), 0),
    encodeFrame(FRAME.continuation, FLAG.endHeaders, 3, Buffer.alloc(1)),
  ),
  forbidden(
    "a CONTINUATION flood",
    enhanceYourCalm,
    headers(Buffer.of(0x82), 0),
    times(40, continuation(PART_BYTES)),
  ),
  forbidden(
    "an empty CONTINUATION flood",
    enhanceYourCalm,
    headers(Buffer.of(0x82), 0),
    times(300_000, continuation(0)),
  ),
  forbidden("an invalid header block", compression, headers(Buffer.of(0x80))),
  forbidden(
    "an invalid Huffman code",
    compression,
    headers(Buffer.from("0001618400000000", "hex")),
  ),
  forbidden("a header table beyond what was allowed", compression, headers(tableSize(4097))),
  forbidden(
    "an HPACK bomb",
    compression,
    headers(
      Buffer.concat([
        literal(LITERAL.indexed, "x", "v".repeat(4000)),
        times(10_000, encodeIndexed(FIRST_DYNAMIC)),
      ]),
    ),
  ),
  forbidden("SETTINGS of a stream", frameSize, encodeFrame(FRAME.settings, 0, 1, Buffer.alloc(6))),
  forbidden(
    "SETTINGS that is truncated",
    frameSize,
    encodeFrame(FRAME.settings, 0, 0, Buffer.alloc(5)),
  ),
  forbidden(
    "a maximum frame size below the minimum",
    protocol,
    settingsFrame([[SETTING.maxFrameSize, 16_383]]),
  ),
  forbidden(
    "a maximum frame size above the limit",
    protocol,
    settingsFrame([[SETTING.maxFrameSize, 2 ** 24]]),
  ),
  forbidden(
    "a window of 2 GiB",
    flowControl,
    settingsFrame([[SETTING.initialWindowSize, 2 ** 31]]),
  ),
  forbidden(
    "WINDOW_UPDATE that is truncated",
    frameSize,
    encodeFrame(FRAME.windowUpdate, 0, 0, Buffer.alloc(3)),
  ),
  forbidden("a WINDOW_UPDATE of zero", flowControl, numberFrame(FRAME.windowUpdate, 0, 0)),
  forbidden(
    "WINDOW_UPDATE beyond 2 GiB",
    flowControl,
    numberFrame(FRAME.windowUpdate, 0, 2 ** 31 - 1),
  ),
  forbidden("a PING of seven bytes", frameSize, encodeFrame(FRAME.ping, 0, 0, Buffer.alloc(7))),
  forbidden("a PING of a stream", frameSize, encodeFrame(FRAME.ping, 0, 1, Buffer.alloc(8))),
  forbidden(
    "GOAWAY that is truncated",
    frameSize,
    encodeFrame(FRAME.goaway, 0, 0, Buffer.alloc(7)),
  ),
  forbidden("GOAWAY of a stream", protocol, encodeFrame(FRAME.goaway, 0, 1, Buffer.alloc(8))),
  forbidden(
    "RST_STREAM that is truncated",
    frameSize,
    encodeFrame(FRAME.reset, 0, 1, Buffer.alloc(3)),
  ),
  forbidden("RST_STREAM on stream 0", frameSize, numberFrame(FRAME.reset, 0, 0)),
  forbidden(
    "PUSH_PROMISE",
    protocol,
    encodeFrame(FRAME.pushPromise, FLAG.endHeaders, 1, Buffer.from("0000000282", "hex")),
  ),
];
