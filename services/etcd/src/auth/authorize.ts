import type { DeleteOp, Lessor, Op, PutOp, TxnOp } from "@flotilla/mvcc";
import type { AuthStore } from "./store.ts";
import type { AuthInfo } from "./types.ts";

/**
 * Checks the permissions that commands and reads require. The same rules hold when a command is
 * applied and when a read is served. All methods throw RpcError.
 */
export class Authorizer {
  private readonly auth: AuthStore;
  private readonly lessor: Lessor;
  private readonly authInfo: AuthInfo;

  constructor(auth: AuthStore, lessor: Lessor, authInfo: AuthInfo) {
    this.auth = auth;
    this.lessor = lessor;
    this.authInfo = authInfo;
  }

  put(op: PutOp): void {
    const key = { key: op.key, end: undefined };
    this.auth.requireWrite(this.authInfo, key);
    // Attaching a key to a lease requires the same permission as revoking the lease: write access
    // to all of its keys.
    this.lease(op.lease);
    if (op.prevKv) this.auth.requireRead(this.authInfo, key);
  }

  delete(op: DeleteOp): void {
    this.auth.requireWrite(this.authInfo, op);
    if (op.prevKv) this.auth.requireRead(this.authInfo, op);
  }

  /**
   * Checks both branches, whichever will run. Otherwise the response could reveal keys that the
   * user may not read.
   */
  txn(op: TxnOp): void {
    for (const c of op.compare) this.auth.requireRead(this.authInfo, c);
    for (const o of op.success) this.op(o);
    for (const o of op.failure) this.op(o);
  }

  /** Requires write permission on every key that is attached to the lease. */
  lease(id: string): void {
    if (id === "0") return;
    for (const key of this.lessor.get(id)?.keys ?? []) {
      this.auth.requireWrite(this.authInfo, { key, end: undefined });
    }
  }

  /** Requires read permission on every key that is attached to the lease. */
  leaseKeys(id: string): void {
    for (const key of this.lessor.get(id)?.keys ?? []) {
      this.auth.requireRead(this.authInfo, { key, end: undefined });
    }
  }

  private op(o: Op): void {
    if (o.kind === "put") {
      this.put(o.put);
    } else if (o.kind === "range") {
      this.auth.requireRead(this.authInfo, o.range);
    } else if (o.kind === "delete") {
      this.delete(o.delete);
    } else {
      this.txn(o.txn);
    }
  }
}
