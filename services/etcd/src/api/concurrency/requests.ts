import type { Bytes } from "@flotilla/mvcc";
import { type DeepPartial, encode } from "@flotilla/rpc";
import {
  Compare_CompareTarget,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  type RequestOp,
  TxnRequest,
} from "@flotilla/rpc/etcd";

/**
 * The operations of a transaction (etcdserverpb.TxnRequest): `yes` if its comparison holds,
 * otherwise `no`.
 */
export interface Branches {
  readonly yes: readonly Step[];
  readonly no?: readonly Step[];
}

export type Step =
  | { put: Bytes; value: Bytes; lease: string }
  | { get: Bytes }
  /** Gets the key with this prefix that was created first. */
  | { first: Bytes }
  | { delete: Bytes };

/**
 * Builds a transaction that runs `yes` if `key` was created at `revision`, otherwise `no`. Revision
 * 0 means that the key doesn't exist.
 */
export function ifCreatedAt(key: Bytes, revision: number, { yes, no = [] }: Branches): Buffer {
  return encode(TxnRequest, {
    compare: [
      {
        target: Compare_CompareTarget.CREATE,
        key: toBytes(key),
        targetUnion: { $case: "createRevision", value: revision },
      },
    ],
    success: yes.map((step) => ({ request: toRequest(step) })),
    failure: no.map((step) => ({ request: toRequest(step) })),
  });
}

const toBytes = (text: Bytes): Buffer => Buffer.from(text, "latin1");

function toRequest(step: Step): DeepPartial<RequestOp["request"]> {
  if ("put" in step) {
    return {
      $case: "requestPut",
      value: { key: toBytes(step.put), value: toBytes(step.value), lease: step.lease },
    };
  }
  if ("get" in step) return { $case: "requestRange", value: { key: toBytes(step.get) } };
  if ("delete" in step) {
    return { $case: "requestDeleteRange", value: { key: toBytes(step.delete) } };
  }
  return {
    $case: "requestRange",
    value: {
      key: toBytes(step.first),
      rangeEnd: toBytes(getRangeEnd(step.first)),
      limit: 1,
      sortOrder: RangeRequest_SortOrder.ASCEND,
      sortTarget: RangeRequest_SortTarget.CREATE,
    },
  };
}

/**
 * Returns the exclusive end of the range of keys with this prefix. Prefixes here end in "/", so the
 * last byte can be raised by one.
 */
export const getRangeEnd = (prefix: Bytes): Bytes =>
  prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);

export const getPrefix = (name: Buffer): Bytes => `${name.toString("latin1")}/`;

/**
 * Returns the key of a lock's or an election's contender: the prefix and its lease in hexadecimal.
 * So each lease is one contender.
 */
export const contenderKey = (prefix: Bytes, lease: string): Bytes =>
  prefix + BigInt(lease).toString(16);
