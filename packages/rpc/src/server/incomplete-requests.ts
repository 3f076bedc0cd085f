import { Code, RpcError } from "../rpc-error.ts";

/** A call that can be failed in order to free its memory. */
export interface Failable {
  fail(error: unknown): void;
}

/**
 * Bounds the memory of partially received requests across all connections. At the limit the oldest
 * call fails, not the newest: a legitimate client completes its message quickly, so a client that
 * leaves messages unfinished can't lock it out.
 */
export class IncompleteRequests {
  private readonly maxBytes: number;
  /** The byte count of each call, in the order in which the calls were first counted. */
  private readonly bytesByCall = new Map<Failable, number>();
  private totalBytes = 0;

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes;
  }

  /** Records how much a call holds now. This may fail any counted call, including this one. */
  set(call: Failable, bytes: number): void {
    this.totalBytes += bytes - (this.bytesByCall.get(call) ?? 0);
    this.bytesByCall.set(call, bytes);
    if (this.totalBytes <= this.maxBytes) return;
    for (const oldest of this.bytesByCall.keys()) {
      this.delete(oldest);
      oldest.fail(new RpcError(Code.UNAVAILABLE, "too many incomplete requests"));
      if (this.totalBytes <= this.maxBytes) return;
    }
  }

  delete(call: Failable): void {
    if (this.bytesByCall.size === 0) return;
    this.totalBytes -= this.bytesByCall.get(call) ?? 0;
    this.bytesByCall.delete(call);
  }
}
