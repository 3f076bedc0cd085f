import { type Bytes, range, type TxnResult, type Version } from "@flotilla/mvcc";
import { Code, encode, RpcError } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import type { AuthInfo } from "../../auth/types.ts";
import { toTxnCommand } from "../../codec/kv-requests.ts";
import { toRpcError } from "../../errors.ts";
import { type ApiContext, linearizable, proposeAsync } from "../context.ts";
import { newLeaseId } from "../lease.ts";
import { getRangeEnd } from "./requests.ts";

/**
 * The lease TTL in seconds for a caller that provides no lease (the default of etcd's concurrency
 * package).
 */
const SESSION_TTL_SECONDS = 60;

/** Thrown when the client has disconnected or canceled its call. */
export class CanceledError extends RpcError {
  constructor() {
    super(Code.CANCELLED, "context canceled");
  }
}

/** Reads and writes keys on behalf of one call, for the lifetime of that call. */
export class Session {
  readonly c: ApiContext;
  readonly authInfo: AuthInfo;
  private readonly watching = new Set<() => void>();
  private closed = false;

  constructor(c: ApiContext, authInfo: AuthInfo) {
    this.c = c;
    this.authInfo = authInfo;
  }

  /** Cancels everything that still waits, because the call is over. */
  close(): void {
    this.closed = true;
    for (const cancel of [...this.watching]) cancel();
  }

  /**
   * Returns the caller's own lease, or grants a new one. Nothing renews a new lease, so it expires
   * by itself.
   */
  async lease(requested: string): Promise<string> {
    if (requested !== "0") return requested;
    const ID = newLeaseId(this.c);
    await proposeAsync(
      this.c,
      this.authInfo,
      "lease-grant",
      encode(rpc.LeaseGrantRequest, { TTL: SESSION_TTL_SECONDS, ID }),
    );
    return ID;
  }

  async txn(request: Buffer): Promise<TxnResult> {
    toTxnCommand(request);
    const result = await proposeAsync(this.c, this.authInfo, "txn", request);
    if (result.kind !== "txn") throw new Error("unexpected result type for a transaction");
    return result.txn;
  }

  /** Reads the current version of one key. */
  async get(key: Bytes): Promise<Version | undefined> {
    return (await this.range({ key, end: undefined }, 0))[0];
  }

  /** Returns the key with this prefix that was created first. */
  async oldest(prefix: Bytes): Promise<Version | undefined> {
    return (await this.range({ key: prefix, end: getRangeEnd(prefix) }, 0))[0];
  }

  async newestUpTo(prefix: Bytes, maxCreateRevision: number): Promise<Version | undefined> {
    return (
      await this.range({ key: prefix, end: getRangeEnd(prefix) }, maxCreateRevision, {
        descending: true,
      })
    )[0];
  }

  /**
   * Returns the first event on these keys from revision `start` on.
   * @throws CanceledError if the call closes first
   */
  next(
    keys: { key: Bytes; end: Bytes | undefined },
    start: number,
    expected: "put" | "delete" | "any",
  ): Promise<Version | "compacted"> {
    const { watch } = this.c.replica.stateMachine;
    return new Promise((resolve, reject) => {
      if (this.closed) return reject(new CanceledError());
      const done = (event: Version | "compacted" | undefined) => {
        watch.cancel(watcher);
        this.watching.delete(cancel);
        if (event) {
          resolve(event);
        } else {
          reject(new CanceledError());
        }
      };
      const cancel = () => done(undefined);
      const watcher = watch.watch(
        { ...keys, start, noPut: expected === "delete", noDelete: expected === "put" },
        {
          writable: () => true,
          events: (_w, versions) => done(versions[0]!),
          compacted: () => done("compacted"),
        },
      );
      this.watching.add(cancel);
      if (watcher.state === "behind") this.c.replica.schedule();
    });
  }

  private async range(
    keys: { key: Bytes; end: Bytes | undefined },
    maxCreateRevision: number,
    { descending = false } = {},
  ): Promise<Version[]> {
    await linearizable(this.c);
    const { store, auth } = this.c.replica.stateMachine;
    auth.requireRead(this.authInfo, keys);
    try {
      return range(store, {
        ...keys,
        limit: 1,
        revision: 0,
        sort: { target: "create", descending },
        countOnly: false,
        keysOnly: false,
        minModRevision: 0,
        maxModRevision: 0,
        minCreateRevision: 0,
        maxCreateRevision,
      }).kvs;
    } catch (error) {
      throw toRpcError(error);
    }
  }
}

/**
 * Waits until no key with this prefix is left that was created before revision `own`. Each
 * contender watches only the one right before it, so that a deletion wakes one of them and not all:
 *
 *   first ◄─ second ◄─ third
 */
export async function waitForTurn(
  session: Session,
  prefix: Bytes,
  ownRevision: number,
): Promise<void> {
  for (;;) {
    const before = await session.newestUpTo(prefix, ownRevision - 1);
    if (!before) return;
    await session.next({ key: before.key, end: undefined }, before.mod + 1, "delete");
  }
}
