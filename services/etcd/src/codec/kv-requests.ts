import { Reader, WireError } from "@flotilla/base/protobuf/reader.ts";
import type { Compare, DeleteOp, Op, PutOp, RangeQuery, SortTarget, TxnOp } from "@flotilla/mvcc";
import { rpcError } from "../errors.ts";

/**
 * These functions decode the requests of etcdserverpb.KV into the store's operations. The tags in
 * the code come from proto/etcd/rpc.proto.
 */

export interface RangeRequest extends RangeQuery {
  serializable: boolean;
  /** False if the request has an unknown sort order or sort target. */
  sortIsValid: boolean;
}

export interface CompactRequest {
  revision: number;
  physical: boolean;
}

/** More deeply nested transactions are rejected, because they could overflow the stack. */
const MAX_TXN_DEPTH = 64;
const SORT_TARGETS: SortTarget[] = ["key", "version", "create", "mod", "value"];
const RESULTS: Compare["result"][] = ["equal", "greater", "less", "not-equal"];
const TARGETS: Compare["target"][] = ["version", "create", "mod", "value", "lease"];

export function decodeRange(r: Reader): RangeRequest {
  const q: RangeRequest = {
    key: "",
    end: undefined,
    limit: 0,
    revision: 0,
    sort: undefined,
    countOnly: false,
    keysOnly: false,
    minModRevision: 0,
    maxModRevision: 0,
    minCreateRevision: 0,
    maxCreateRevision: 0,
    serializable: false,
    sortIsValid: true,
  };

  let order = 0;
  let target = 0;
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x0a) {
      q.key = r.latin1();
    } else if (tag === 0x12) {
      q.end = r.latin1() || undefined;
    } else if (tag === 0x18) {
      q.limit = r.int();
    } else if (tag === 0x20) {
      q.revision = r.int();
    } else if (tag === 0x28) {
      order = r.int();
    } else if (tag === 0x30) {
      target = r.int();
    } else if (tag === 0x38) {
      q.serializable = r.bool();
    } else if (tag === 0x40) {
      q.keysOnly = r.bool();
    } else if (tag === 0x48) {
      q.countOnly = r.bool();
    } else if (tag === 0x50) {
      q.minModRevision = r.int();
    } else if (tag === 0x58) {
      q.maxModRevision = r.int();
    } else if (tag === 0x60) {
      q.minCreateRevision = r.int();
    } else if (tag === 0x68) {
      q.maxCreateRevision = r.int();
    } else {
      r.skip(tag);
    }
  }

  q.sortIsValid = order <= 2 && target < SORT_TARGETS.length;
  const sortTarget = SORT_TARGETS[target] ?? "key";
  // A sort target other than the key sorts in ascending order by default, as in etcd.
  if (order !== 0 || sortTarget !== "key") q.sort = { target: sortTarget, descending: order === 2 };
  return q;
}

export function decodePut(r: Reader): PutOp {
  const p: PutOp = {
    key: "",
    value: "",
    lease: "0",
    prevKv: false,
    ignoreValue: false,
    ignoreLease: false,
  };
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x0a) {
      p.key = r.latin1();
    } else if (tag === 0x12) {
      p.value = r.bytes();
    } else if (tag === 0x18) {
      p.lease = r.id();
    } else if (tag === 0x20) {
      p.prevKv = r.bool();
    } else if (tag === 0x28) {
      p.ignoreValue = r.bool();
    } else if (tag === 0x30) {
      p.ignoreLease = r.bool();
    } else {
      r.skip(tag);
    }
  }
  return p;
}

export function decodeDelete(r: Reader): DeleteOp {
  const d: DeleteOp = { key: "", end: undefined, prevKv: false };
  let end: string | undefined;
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x0a) {
      d.key = r.latin1();
    } else if (tag === 0x12) {
      end = r.latin1() || undefined;
    } else if (tag === 0x18) {
      d.prevKv = r.bool();
    } else {
      r.skip(tag);
    }
  }
  return { ...d, end };
}

export function decodeCompact(r: Reader): CompactRequest {
  const c: CompactRequest = { revision: 0, physical: false };
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x08) {
      c.revision = r.int();
    } else if (tag === 0x10) {
      c.physical = r.bool();
    } else {
      r.skip(tag);
    }
  }
  return c;
}

/**
 * How many more comparisons and operations a transaction may have, counting nested transactions
 * too.
 */
interface TxnBudget {
  left: number;
}

function decodeTxn(r: Reader, budget: TxnBudget, depth: number): TxnOp {
  if (depth > MAX_TXN_DEPTH) throw new WireError("transactions nested too deeply");
  const t: TxnOp = { compare: [], success: [], failure: [] };
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (budget.left-- === 0) throw rpcError("tooManyOps");
    if (tag === 0x0a) {
      t.compare.push(decodeCompare(r.message()));
    } else if (tag === 0x12) {
      pushOp(t.success, r.message(), budget, depth);
    } else if (tag === 0x1a) {
      pushOp(t.failure, r.message(), budget, depth);
    } else {
      r.skip(tag);
    }
  }
  return t;
}

function pushOp(ops: Op[], r: Reader, budget: TxnBudget, depth: number): void {
  let op: Op | undefined;
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x0a) {
      op = { kind: "range", range: decodeRange(r.message()) };
    } else if (tag === 0x12) {
      op = { kind: "put", put: decodePut(r.message()) };
    } else if (tag === 0x1a) {
      op = { kind: "delete", delete: decodeDelete(r.message()) };
    } else if (tag === 0x22) {
      op = { kind: "txn", txn: decodeTxn(r.message(), budget, depth + 1) };
    } else {
      r.skip(tag);
    }
  }
  if (op) ops.push(op);
}

function decodeCompare(r: Reader): Compare {
  let result = 0;
  let target = 0;
  let key = "";
  let end: string | undefined;
  let operand: number | string | undefined;
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x08) {
      result = r.int();
    } else if (tag === 0x10) {
      target = r.int();
    } else if (tag === 0x1a) {
      key = r.latin1();
    } else if (tag === 0x202) {
      end = r.latin1() || undefined;
    } else if (tag === 0x20 || tag === 0x28 || tag === 0x30) {
      operand = r.int();
    } else if (tag === 0x3a) {
      operand = r.latin1();
    } else if (tag === 0x40) {
      operand = r.id();
    } else {
      r.skip(tag);
    }
  }
  const name = TARGETS[target] ?? "version";
  // Protobuf leaves out an operand that is zero or empty.
  const zero = name === "value" ? "" : name === "lease" ? "0" : 0;
  if (typeof operand !== typeof zero) operand = zero;
  return { result: RESULTS[result] ?? "equal", target: name, key, end, operand: operand! };
}

export const toRangeCommand = (request: Buffer) => decodeRange(new Reader(request));
export const toPutCommand = (request: Buffer) => decodePut(new Reader(request));
export const toDeleteCommand = (request: Buffer) => decodeDelete(new Reader(request));
/**
 * Decodes a transaction request.
 * @param maxSize the most comparisons and operations at all levels together. Entries of the log
 *   have been checked already
 */
export const toTxnCommand = (request: Buffer, maxSize = Number.POSITIVE_INFINITY) =>
  decodeTxn(new Reader(request), { left: maxSize }, 0);
export const toCompactCommand = (request: Buffer) => decodeCompact(new Reader(request));
