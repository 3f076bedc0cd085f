import { ConnectionError, ERROR, PREFACE } from "../http2/frames.ts";

/**
 * Checks and removes the bytes that every client sends first (RFC 9113, §3.4). They may arrive in
 * several pieces.
 */
export class Preface {
  private seenBytes = 0;

  get complete(): boolean {
    return this.seenBytes === PREFACE.length;
  }

  /**
   * Returns the part of the chunk that follows the preface.
   * @throws ConnectionError if the client sends something else
   */
  strip(chunk: Buffer): Buffer {
    const received = chunk.toString("latin1", 0, PREFACE.length - this.seenBytes);
    if (!PREFACE.startsWith(received, this.seenBytes)) {
      throw new ConnectionError(ERROR.protocol, "no preface");
    }
    this.seenBytes += received.length;
    return chunk.subarray(received.length);
  }
}
