import { StoreError } from "./errors.ts";
import type { Lessor } from "./lessor.ts";
import { range } from "./range.ts";
import type { Store } from "./store.ts";
import type { Compare, DeleteOp, Op, OpResult, PutOp, TxnOp, TxnResult } from "./types.ts";
import { isTombstone, type Version } from "./version.ts";

/** The store and the leases, which commands change together. */
export interface KvSpace {
  readonly store: Store;
  readonly lessor: Lessor;
}

/**
 * Writes one key in a new revision, and returns its previous version.
 * @throws StoreError without having changed anything
 */
export function put(space: KvSpace, op: PutOp): { prev: Version | undefined } {
  checkPut(space, op, undefined);
  space.store.begin();
  const prev = writePut(space, op);
  space.store.commit();
  return { prev };
}

export function deleteRange(space: KvSpace, op: DeleteOp): { deleted: number; prev: Version[] } {
  space.store.begin();
  const prev = writeDelete(space, op);
  space.store.commit();
  return { deleted: prev.length, prev };
}

/**
 * Applies a transaction atomically, including nested ones. All writes get the same revision. As in
 * etcd, all comparisons are evaluated before anything is written.
 * @throws StoreError without having changed anything
 */
export function txn(space: KvSpace, op: TxnOp): TxnResult {
  const plan = decide(space.store, op);
  check(space, plan, []);
  space.store.begin();
  const result = run(space, plan);
  space.store.commit();
  stamp(result, space.store.revision);
  return result;
}

/** A transaction after its comparisons have been evaluated, with the operations that will run. */
interface Plan {
  succeeded: boolean;
  ops: (Exclude<Op, { kind: "txn" }> | { kind: "plan"; plan: Plan })[];
}

function decide(store: Store, op: TxnOp): Plan {
  const succeeded = op.compare.every((c) => evalCompare(store, c));
  const branch = succeeded ? op.success : op.failure;
  return {
    succeeded,
    ops: branch.map((o) => (o.kind === "txn" ? { kind: "plan", plan: decide(store, o.txn) } : o)),
  };
}

/**
 * @param written the keys of the puts so far. They are seldom searched, so a list is cheaper than a
 *   set
 */
function check(space: KvSpace, plan: Plan, written: string[]): void {
  for (const op of plan.ops) {
    if (op.kind === "plan") {
      check(space, op.plan, written);
    } else if (op.kind === "put") {
      checkPut(space, op.put, written);
      written.push(op.put.key);
    } else if (op.kind === "range") {
      // A transaction may read its own writes, which have the next revision.
      if (op.range.revision > space.store.revision + 1) throw new StoreError("future-revision");
      if (op.range.revision > 0 && op.range.revision < space.store.compacted) {
        throw new StoreError("compacted");
      }
    }
  }
}

function checkPut(space: KvSpace, op: PutOp, written: readonly string[] | undefined): void {
  if (
    (op.ignoreValue || op.ignoreLease) &&
    !space.store.get(op.key) &&
    !written?.includes(op.key)
  ) {
    throw new StoreError("key-not-found");
  }
  if (op.lease !== "0" && !space.lessor.has(op.lease)) throw new StoreError("lease-not-found");
}

function run(space: KvSpace, plan: Plan): TxnResult {
  const one = (op: Plan["ops"][number]): OpResult => {
    switch (op.kind) {
      case "range": {
        const revision = op.range.revision > space.store.current ? 0 : op.range.revision;
        return {
          kind: "range",
          range: range(space.store, { ...op.range, revision }),
          keysOnly: op.range.keysOnly,
        };
      }
      case "put": {
        const prev = writePut(space, op.put);
        return { kind: "put", prev: op.put.prevKv ? prev : undefined };
      }
      case "delete": {
        const prev = writeDelete(space, op.delete);
        return { kind: "delete", deleted: prev.length, prev: op.delete.prevKv ? prev : [] };
      }
      case "plan":
        return { kind: "txn", txn: run(space, op.plan) };
    }
  };
  return { succeeded: plan.succeeded, responses: plan.ops.map(one), revision: 0 };
}

function stamp(result: TxnResult, revision: number): void {
  result.revision = revision;
  for (const r of result.responses) if (r.kind === "txn") stamp(r.txn, revision);
}

function writePut({ store, lessor }: KvSpace, op: PutOp): Version | undefined {
  const head = store.head(op.key);
  const prev = head && !isTombstone(head) ? head : undefined;
  const value = op.ignoreValue && prev ? prev.bytes() : op.value;
  const lease = op.ignoreLease && prev ? prev.lease : op.lease;
  const written = store.put(op.key, value, lease, head);
  if (prev?.lease !== lease) {
    if (prev) lessor.detach(prev.lease, written.key);
    lessor.attach(lease, written.key);
  }
  return prev;
}

function writeDelete({ store, lessor }: KvSpace, op: DeleteOp): Version[] {
  const deleted = store.latest(op);
  for (const v of deleted) {
    store.delete(v);
    lessor.detach(v.lease, v.key);
  }
  return deleted;
}

/**
 * Returns whether a comparison holds. On a range, it must hold for every key. For a missing key,
 * all numbers count as 0.
 */
function evalCompare(store: Store, c: Compare): boolean {
  if (c.end === undefined) return test(store.get(c.key), c);
  let all = true;
  let any = false;
  store.forEach(c, 0, (v) => {
    any = true;
    all = test(v, c);
    return all;
  });
  // An empty range counts as one missing key, and no comparison of a missing value holds.
  return any ? all : c.target !== "value" && test(undefined, c);
}

function test(v: Version | undefined, c: Compare): boolean {
  switch (c.target) {
    case "version":
      return compareValues(v?.version ?? 0, c.operand as number, c.result);
    case "create":
      return compareValues(v?.create ?? 0, c.operand as number, c.result);
    case "mod":
      return compareValues(v?.mod ?? 0, c.operand as number, c.result);
    case "value":
      return v !== undefined && compareValues(v.value, c.operand as string, c.result);
    case "lease":
      return compareValues(BigInt(v?.lease ?? "0"), BigInt(c.operand), c.result);
  }
}

function compareValues<T extends number | string | bigint>(
  a: T,
  b: T,
  result: Compare["result"],
): boolean {
  switch (result) {
    case "equal":
      return a === b;
    case "not-equal":
      return a !== b;
    case "greater":
      return a > b;
    case "less":
      return a < b;
  }
}
