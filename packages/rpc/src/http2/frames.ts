/** The frame types of HTTP/2 (RFC 9113, §4 and §6). Client and server share this file. */

export const FRAME = {
  data: 0,
  headers: 1,
  priority: 2,
  reset: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goaway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

/**
 * The flags of frames. END_STREAM and ACK have the same bit: the first applies to DATA and HEADERS,
 * the second to SETTINGS and PING.
 */
export const FLAG = {
  endStream: 0x1,
  ack: 0x1,
  endHeaders: 0x4,
  padded: 0x8,
  priority: 0x20,
} as const;

/** The error codes (RFC 9113, §7). */
export const ERROR = {
  none: 0,
  protocol: 1,
  internal: 2,
  flowControl: 3,
  streamClosed: 5,
  frameSize: 6,
  refused: 7,
  cancel: 8,
  compression: 9,
  enhanceYourCalm: 11,
} as const;

/** The bytes that a client sends before its first frame (§3.4). */
export const PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
export const HEADER_BYTES = 9;

/** A fatal error of the connection. `code` is sent in a GOAWAY frame, if still possible. */
export class ConnectionError extends Error {
  override name = "ConnectionError";
  readonly code: number;

  constructor(code: number, message: string) {
    super(`HTTP/2: ${message}`);
    this.code = code;
  }
}

/** Writes a frame header. Returns the offset of the payload. */
export function writeFrameHeader(
  out: Buffer,
  at: number,
  length: number,
  type: number,
  flags: number,
  stream: number,
): number {
  out[at] = length >> 16;
  out[at + 1] = length >> 8;
  out[at + 2] = length;
  out[at + 3] = type;
  out[at + 4] = flags;
  out.writeUInt32BE(stream, at + 5);
  return at + HEADER_BYTES;
}

/** Returns only a frame header, so that the payload can follow without being copied. */
export function frameHeader(type: number, flags: number, stream: number, length: number): Buffer {
  const out = Buffer.allocUnsafe(HEADER_BYTES);
  writeFrameHeader(out, 0, length, type, flags, stream);
  return out;
}

export function encodeFrame(
  type: number,
  flags: number,
  stream: number,
  payload: Uint8Array,
): Buffer {
  const out = Buffer.allocUnsafe(HEADER_BYTES + payload.length);
  writeFrameHeader(out, 0, payload.length, type, flags, stream);
  out.set(payload, HEADER_BYTES);
  return out;
}

/**
 * Returns a frame whose payload consists of 32-bit numbers: WINDOW_UPDATE, RST_STREAM or GOAWAY.
 */
export function numberFrame(type: number, stream: number, ...values: number[]): Buffer {
  const out = Buffer.allocUnsafe(HEADER_BYTES + 4 * values.length);
  let at = writeFrameHeader(out, 0, 4 * values.length, type, 0, stream);
  for (const value of values) at = out.writeUInt32BE(value, at);
  return out;
}

/** Returns the ACK for a SETTINGS or PING frame. */
export const encodeAck = (type: number, payload: Uint8Array = Buffer.alloc(0)): Buffer =>
  encodeFrame(type, FLAG.ack, 0, payload);
