import { ConnectionError, ERROR, FLAG } from "./frames.ts";

/** Checks and reads the payloads of frames (RFC 9113, §6), for client and server. */

/**
 * Returns the payload without its padding (§6.1).
 * @throws ConnectionError
 */
export function stripPadding(flags: number, payload: Buffer): Buffer {
  if (!(flags & FLAG.padded)) return payload;
  const end = payload.length - (payload[0] ?? 0);
  // The first byte of the payload is the length of the padding.
  if (end < 1) throw new ConnectionError(ERROR.protocol, "padding");
  return payload.subarray(1, end);
}

const PRIORITY_BYTES = 5;

/**
 * Returns the header block in a HEADERS frame, without padding and priority (§6.2).
 * @throws ConnectionError
 */
export function headersPart(flags: number, payload: Buffer): Buffer {
  const part = stripPadding(flags, payload);
  if (!(flags & FLAG.priority)) return part;
  if (part.length < PRIORITY_BYTES) throw new ConnectionError(ERROR.frameSize, "HEADERS");
  return part.subarray(PRIORITY_BYTES);
}

/**
 * Returns how many more bytes a WINDOW_UPDATE allows (§6.9).
 * @throws ConnectionError
 */
export function readIncrement(payload: Buffer): number {
  if (payload.length !== 4) throw new ConnectionError(ERROR.frameSize, "WINDOW_UPDATE");
  return payload.readUInt32BE(0) & 0x7fffffff;
}

/**
 * Returns the error code with which a stream was reset (§6.4).
 * @throws ConnectionError
 */
export function readReset(stream: number, payload: Buffer): number {
  if (stream === 0 || payload.length !== 4) {
    throw new ConnectionError(ERROR.frameSize, "RST_STREAM");
  }
  return payload.readUInt32BE(0);
}

/**
 * Checks a PING (§6.7).
 * @throws ConnectionError
 */
export function checkPing(stream: number, payload: Buffer): void {
  if (stream !== 0 || payload.length !== 8) throw new ConnectionError(ERROR.frameSize, "PING");
}

/**
 * Returns the last stream that the peer has processed (§6.8).
 * @throws ConnectionError
 */
export function readGoaway(stream: number, payload: Buffer): number {
  if (stream !== 0) throw new ConnectionError(ERROR.protocol, "GOAWAY of a stream");
  if (payload.length < 8) throw new ConnectionError(ERROR.frameSize, "GOAWAY");
  return payload.readUInt32BE(0) & 0x7fffffff;
}

/** The receiving side of a stream or connection. */
export interface Receiver {
  /** How many bytes were received since the last WINDOW_UPDATE. */
  uncreditedBytes: number;
}

/**
 * Counts received bytes. Returns by how much to enlarge the sender's window now, or 0. The window
 * is enlarged only when half of it has been used, so that not every frame causes a WINDOW_UPDATE.
 */
export function creditDue(receiver: Receiver, bytes: number, windowBytes: number): number {
  receiver.uncreditedBytes += bytes;
  const due = receiver.uncreditedBytes;
  if (due < windowBytes / 2) return 0;
  receiver.uncreditedBytes = 0;
  return due;
}
