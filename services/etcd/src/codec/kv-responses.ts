import {
  isTombstone,
  type OpResult,
  type RangeResult,
  type TxnResult,
  type Version,
} from "@flotilla/mvcc";
import { FRAME_HEADER_BYTES, sealFrame, Writer } from "@flotilla/rpc/transport";

/**
 * These functions encode the responses of etcdserverpb.KV and Watch directly from the store's
 * results.
 */

/**
 * Writes response headers. The cluster's and the member's id never change, so they are encoded only
 * once.
 */
export class HeaderWriter {
  private readonly ids: Buffer;

  constructor(clusterId: string, memberId: string) {
    this.ids = Buffer.from(new Writer().id(0x08, clusterId).id(0x10, memberId).finish());
  }

  /** Writes the header, which is field 1 of every response. */
  write(w: Writer, revision: number, term: number): Writer {
    return w.message(0x0a, () => {
      w.raw(this.ids).int(0x18, revision).int(0x20, term);
    });
  }
}

export function writeKeyValue(w: Writer, v: Version, keyOnly = false): void {
  w.latin1(0x0a, v.key).int(0x10, v.create).int(0x18, v.mod).int(0x20, v.version);
  if (!keyOnly) w.bytes(0x2a, v.bytes());
  w.id(0x30, v.lease);
}

/** What the numbers in a KeyValue and the lengths of its fields usually take. */
const NUMBERS_BYTES = 16;

/** Returns about how long a KeyValue message is. */
export const estimateKeyValueSize = (v: Version, keyOnly = false): number =>
  v.key.length + (keyOnly ? 0 : v.size) + NUMBERS_BYTES;

export function writeRange(w: Writer, r: RangeResult, keysOnly: boolean): void {
  for (const v of r.kvs) {
    w.message(0x12, () => writeKeyValue(w, v, keysOnly), estimateKeyValueSize(v, keysOnly));
  }
  w.bool(0x18, r.more).int(0x20, r.count);
}

export function writePut(w: Writer, prev: Version | undefined): void {
  if (prev) w.message(0x12, () => writeKeyValue(w, prev), estimateKeyValueSize(prev));
}

export function writeDelete(w: Writer, deleted: number, prev: readonly Version[]): void {
  w.int(0x10, deleted);
  for (const v of prev) {
    w.message(0x1a, () => writeKeyValue(w, v), estimateKeyValueSize(v));
  }
}

/**
 * Encodes the result of a transaction. The header of each response inside a transaction contains
 * only the revision.
 */
export function writeTxn(w: Writer, t: TxnResult): void {
  w.bool(0x10, t.succeeded);
  for (const response of t.responses) w.message(0x1a, () => writeOp(w, response, t.revision));
}

const OP_TAGS = { range: 0x0a, put: 0x12, delete: 0x1a, txn: 0x22 } as const;

function writeOp(w: Writer, r: OpResult, revision: number): void {
  w.message(OP_TAGS[r.kind], () => {
    w.message(0x0a, () => w.int(0x18, revision));
    if (r.kind === "range") {
      writeRange(w, r.range, r.keysOnly);
    } else if (r.kind === "put") {
      writePut(w, r.prev);
    } else if (r.kind === "delete") {
      writeDelete(w, r.deleted, r.prev);
    } else {
      writeTxn(w, r.txn);
    }
  });
}

/**
 * Encodes an mvccpb.Event. It includes the previous version if `withPrev` is set and there is one.
 */
export function encodeEvent(v: Version, withPrev: boolean): Buffer {
  const w = new Writer(v.key.length + v.size + 64);
  if (isTombstone(v)) {
    w.int(0x08, 1).message(0x12, () => w.latin1(0x0a, v.key).int(0x18, v.mod));
  } else {
    w.message(0x12, () => writeKeyValue(w, v), estimateKeyValueSize(v));
  }
  const { prev } = v;
  if (withPrev && prev && !isTombstone(prev)) w.message(0x1a, () => writeKeyValue(w, prev));
  return w.finish();
}

/**
 * Encodes a response as a complete gRPC frame.
 * @param memory where to write it, instead of into new memory
 */
export function encodeResponseFrame(
  size: number,
  body: (w: Writer) => void,
  memory?: Buffer,
): Buffer {
  const w = new Writer(size + FRAME_HEADER_BYTES, FRAME_HEADER_BYTES, memory);
  body(w);
  return sealFrame(w.finish());
}
