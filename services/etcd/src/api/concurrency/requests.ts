import type { Bytes } from "@flotilla/mvcc";
import { Writer } from "@flotilla/rpc/transport";

/** The operations of a transaction (etcdserverpb.TxnRequest): `yes` if its comparison holds, otherwise `no`. */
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
 * Builds a transaction that runs `yes` if `key` was created at `revision`, otherwise `no`. Revision 0 means that the key doesn't
 * exist.
 */
export function ifCreatedAt(key: Bytes, revision: number, { yes, no = [] }: Branches): Buffer {
  const w = new Writer();
  w.message(0x0a, () => w.int(0x10, CREATE).latin1(0x1a, key).int(0x28, revision));
  for (const step of yes) w.message(0x12, () => writeStep(w, step));
  for (const step of no) w.message(0x1a, () => writeStep(w, step));
  return w.finish();
}

const CREATE = 1;
const ASCEND = 1;
const BY_CREATE = 2;

function writeStep(w: Writer, step: Step): void {
  if ("put" in step) w.message(0x12, () => w.latin1(0x0a, step.put).latin1(0x12, step.value).id(0x18, step.lease));
  else if ("get" in step) w.message(0x0a, () => w.latin1(0x0a, step.get));
  else if ("delete" in step) w.message(0x1a, () => w.latin1(0x0a, step.delete));
  else {
    w.message(0x0a, () => w.latin1(0x0a, step.first).latin1(0x12, endOf(step.first)).int(0x18, 1).int(0x28, ASCEND).int(0x30, BY_CREATE));
  }
}

/**
 * Returns the exclusive end of the range of keys with this prefix. Prefixes here end in "/", so the last byte can be raised by
 * one.
 */
export const endOf = (prefix: Bytes): Bytes => prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);

export const prefixOf = (name: Buffer): Bytes => `${name.toString("latin1")}/`;

/** The key of a lock's or an election's contender: the prefix and its lease in hexadecimal. So each lease is one contender. */
export const contenderKey = (prefix: Bytes, lease: string): Bytes => prefix + BigInt(lease).toString(16);
