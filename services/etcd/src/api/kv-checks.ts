import type { DeleteOp, Op, PutOp, TxnOp } from "@flotilla/mvcc";
import { inRange } from "@flotilla/mvcc";
import { rpcError } from "../errors.ts";

/**
 * Request validation, before a request is proposed or read. All of these functions throw RpcError.
 */

export function checkRange({ key, sortIsValid }: { key: string; sortIsValid?: boolean }): void {
  if (key.length === 0) throw rpcError("emptyKey");
  if (sortIsValid === false) throw rpcError("invalidSortOption");
}

export function checkPut(p: PutOp): void {
  if (p.key.length === 0) throw rpcError("emptyKey");
  if (p.ignoreValue && p.value.length > 0) throw rpcError("valueProvided");
  if (p.ignoreLease && p.lease !== "0") throw rpcError("leaseProvided");
}

const MAX_NESTED_TXN_SIZE = 4096;

/**
 * Returns how many comparisons and operations a transaction may have at all levels together.
 * `--max-txn-ops` limits each list alone, which would allow a million by nesting. They are decoded
 * before the caller is authenticated, and checked against each other.
 */
export const txnSizeMax = (maxOps: number): number => Math.max(MAX_NESTED_TXN_SIZE, 3 * maxOps);

export function checkTxn(t: TxnOp, maxOps: number): void {
  if (Math.max(t.compare.length, t.success.length, t.failure.length) > maxOps) {
    throw rpcError("tooManyOps");
  }
  for (const c of t.compare) if (c.key.length === 0) throw rpcError("emptyKey");
  for (const op of [...t.success, ...t.failure]) {
    if (op.kind === "put") {
      checkPut(op.put);
    } else if (op.kind === "range") {
      checkRange(op.range);
    } else if (op.kind === "delete") {
      checkRange(op.delete);
    } else {
      checkTxn(op.txn, maxOps - Math.max(t.compare.length, t.success.length, t.failure.length));
    }
  }
  collectWrites(t.success);
  collectWrites(t.failure);
}

interface Writes {
  puts: Set<string>;
  deletes: DeleteOp[];
}

/**
 * Rejects a transaction that puts a key twice, or puts a key that it deletes, since the result
 * would depend on the order.
 * @throws RpcError
 */
function collectWrites(ops: readonly Op[]): Writes {
  const all: Writes = { puts: new Set(), deletes: [] };
  for (const op of ops) if (op.kind === "delete") all.deletes.push(op.delete);
  for (const op of ops) {
    if (op.kind !== "txn") continue;
    // Only one of the two branches will run, so they may write the same keys.
    const a = collectWrites(op.txn.success);
    const b = collectWrites(op.txn.failure);
    const puts = new Set([...a.puts, ...b.puts]);
    for (const key of puts) checkNoOverlap(all, key);
    for (const d of [...a.deletes, ...b.deletes]) {
      for (const key of all.puts) if (inRange(d, key)) throw rpcError("duplicateKey");
    }
    for (const key of puts) all.puts.add(key);
    all.deletes.push(...a.deletes, ...b.deletes);
  }
  for (const op of ops) {
    if (op.kind !== "put") continue;
    checkNoOverlap(all, op.put.key);
    all.puts.add(op.put.key);
  }
  return all;
}

function checkNoOverlap(all: Writes, key: string): void {
  if (all.puts.has(key) || all.deletes.some((d) => inRange(d, key))) throw rpcError("duplicateKey");
}

export const isReadOnly = (t: TxnOp): boolean =>
  [...t.success, ...t.failure].every(
    (op) => op.kind === "range" || (op.kind === "txn" && isReadOnly(op.txn)),
  );

export const isSerializable = (t: TxnOp): boolean =>
  [...t.success, ...t.failure].every(
    (op) =>
      (op.kind === "range" && (op.range as { serializable?: boolean }).serializable === true) ||
      (op.kind === "txn" && isSerializable(op.txn)),
  );
