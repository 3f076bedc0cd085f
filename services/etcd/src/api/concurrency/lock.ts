import { Code, decode, encode, RpcError } from "@flotilla/rpc";
import { DeleteRangeRequest } from "@flotilla/rpc/etcd";
import * as pb from "@flotilla/rpc/etcd/lock";
import type { Router } from "@flotilla/rpc/transport";
import { type ApiContext, proposeAsync, reply } from "../context.ts";
import { contenderKey, getPrefix, ifCreatedAt } from "./requests.ts";
import { serveCalls } from "./serve.ts";
import { type Session, waitForTurn } from "./session.ts";

/**
 * Serves v3lockpb.Lock. A lock is a key that lives as long as its owner's lease. The key that was
 * created first owns the lock, and the others wait in the order of their create revisions.
 */
export function serveLock(router: Router, c: ApiContext): void {
  const method = serveCalls(router, c, "v3lockpb.Lock");

  method("Lock", async (request, call, session) => {
    const { name, lease } = decode(pb.LockRequest, request);
    const key = await acquire(session, getPrefix(name), lease);
    reply(c, call, pb.LockResponse, { key: Buffer.from(key, "latin1") });
  });

  method("Unlock", async (request, call, session) => {
    const { key } = decode(pb.UnlockRequest, request);
    await release(session, key.toString("latin1"));
    reply(c, call, pb.UnlockResponse, {});
  });
}

/**
 * Waits for the lock and returns the key that stands for owning it.
 * @throws RpcError after removing the key again
 */
async function acquire(session: Session, prefix: string, requested: string): Promise<string> {
  const lease = await session.lease(requested);
  const key = contenderKey(prefix, lease);

  const result = await session.txn(
    ifCreatedAt(key, 0, {
      yes: [{ put: key, value: "", lease }, { first: prefix }],
      no: [{ get: key }, { first: prefix }],
    }),
  );
  const [ownResult, first] = result.responses;
  const created =
    result.succeeded || ownResult?.kind !== "range"
      ? result.revision
      : ownResult.range.kvs[0]!.create;
  if (first?.kind === "range" && first.range.kvs[0]?.create === created) return key;

  try {
    await waitForTurn(session, prefix, created);
    // The lease may have expired during the wait, which deletes the key and with it the position in
    // the queue.
    if (!(await session.get(key))) throw new RpcError(Code.UNKNOWN, "mutex: session is expired");
    return key;
  } catch (error) {
    // The caller needs the first error. If the key can't be deleted now, it expires with its lease.
    await release(session, key).catch(() => {});
    throw error;
  }
}

const release = ({ c, authInfo }: Session, key: string) =>
  proposeAsync(
    c,
    authInfo,
    "delete",
    encode(DeleteRangeRequest, { key: Buffer.from(key, "latin1") }),
  );
