import { range, txn } from "@flotilla/mvcc";
import type { Router, UnaryCall, Writer } from "@flotilla/rpc/transport";
import type { AuthInfo } from "../auth/types.ts";
import type { CommandKind } from "../codec/command.ts";
import {
  type RangeRequest,
  toCompactCommand,
  toDeleteCommand,
  toPutCommand,
  toRangeCommand,
  toTxnCommand,
} from "../codec/kv-requests.ts";
import {
  encodeResponseFrame,
  writeDelete,
  writePut,
  writeRange,
  writeTxn,
} from "../codec/kv-responses.ts";
import { rpcError, toRpcError } from "../errors.ts";
import { type Result, writesValues } from "../node/state-machine.ts";
import { type ApiContext, propose } from "./context.ts";
import {
  checkPut,
  checkRange,
  checkTxn,
  isReadOnly,
  isSerializable,
  txnSizeMax,
} from "./kv-checks.ts";
import { checkQuota } from "./quota.ts";

/** Serves etcdserverpb.KV: reads come from the MVCC store, and writes go through the Raft log. */
export function serveKv(router: Router, c: ApiContext): void {
  const { stateMachine } = c.replica;
  const write = (
    call: UnaryCall,
    kind: CommandKind,
    request: Buffer,
    decoded: unknown,
    respond: (r: Result) => void,
  ) => {
    if (request.length > c.limits.maxRequestBytes) throw rpcError("requestTooLarge");
    const done = (result: Result | Error) =>
      result instanceof Error ? call.fail(result) : respond(result);
    // The log keeps the payload in memory, so the payload must not share the connection's buffer.
    c.access.run(call, (authInfo) => propose(c, authInfo, kind, request, decoded, done, call));
  };

  /**
   * Authorizes the caller after this member has caught up with the leader. Otherwise a permission
   * change that is applied in between would fail the read with "revision of auth store is old".
   */
  const read = (call: UnaryCall, serializable: boolean, respond: (authInfo: AuthInfo) => void) => {
    const run = () => {
      try {
        c.access.run(call, respond);
      } catch (error) {
        call.fail(toRpcError(error));
      }
    };
    if (serializable) return run();
    c.replica.linearizable((error) => (error ? call.fail(error) : run()));
  };

  router.unary("/etcdserverpb.KV/Range", (request, call) => {
    const q = toRangeCommand(request);
    checkRange(q);
    read(call, q.serializable, (authInfo) => sendRange(c, call, authInfo, q));
  });

  router.unary("/etcdserverpb.KV/Put", (request, call) => {
    const op = toPutCommand(request);
    checkPut(op);
    if (!checkQuota(c, call, request.length)) return;
    write(call, "put", request, op, (result) => {
      const prev = op.prevKv && result.kind === "put" ? result.prev : undefined;
      call.replyFramed(
        encodeResponseFrame(64 + (prev ? prev.key.length + prev.size : 0), (w) => {
          writePut(c.header.write(w, stateMachine.store.revision, c.replica.node.term), prev);
        }),
      );
    });
  });

  router.unary("/etcdserverpb.KV/DeleteRange", (request, call) => {
    const op = toDeleteCommand(request);
    checkRange(op);
    write(call, "delete", request, op, (result) => {
      if (result.kind !== "delete") return;
      call.replyFramed(
        encodeResponseFrame(64, (w) => {
          c.header.write(w, stateMachine.store.revision, c.replica.node.term);
          writeDelete(w, result.deleted, op.prevKv ? result.prev : []);
        }),
      );
    });
  });

  router.unary("/etcdserverpb.KV/Txn", (request, call) => {
    const op = toTxnCommand(request, txnSizeMax(c.limits.maxTxnOps));
    checkTxn(op, c.limits.maxTxnOps);
    if (isReadOnly(op)) {
      return read(call, isSerializable(op), (authInfo) => {
        c.access.authorizer(authInfo)?.txn(op);
        sendTxn(c, call, txn(stateMachine, op));
      });
    }
    if (writesValues(op) && !checkQuota(c, call, request.length)) return;
    write(call, "txn", request, op, (result) => {
      if (result.kind === "txn") sendTxn(c, call, result.txn);
    });
  });

  router.unary("/etcdserverpb.KV/Compact", (request, call) => {
    c.access.run(call, (authInfo) => {
      stateMachine.auth.requireUser(authInfo);
      write(call, "compact", request, toCompactCommand(request), () => {
        call.replyFramed(
          encodeResponseFrame(48, (w) =>
            c.header.write(w, stateMachine.store.revision, c.replica.node.term),
          ),
        );
      });
    });
  });
}

function sendRange(c: ApiContext, call: UnaryCall, authInfo: AuthInfo, q: RangeRequest): void {
  const { store, auth, counts } = c.replica.stateMachine;
  counts.ranges++;
  try {
    auth.requireRead(authInfo, q);
    const result = range(store, q);
    let size = 64;
    for (const v of result.kvs) size += v.key.length + (q.keysOnly ? 0 : v.size) + 48;
    const write = (w: Writer) =>
      writeRange(c.header.write(w, store.revision, c.replica.node.term), result, q.keysOnly);
    call.replyFramed(encodeResponseFrame(size, write, call.borrow(size)));
  } catch (error) {
    call.fail(toRpcError(error));
  }
}

function sendTxn(c: ApiContext, call: UnaryCall, result: Parameters<typeof writeTxn>[1]): void {
  call.replyFramed(
    encodeResponseFrame(256, (w) => {
      c.header.write(w, result.revision, c.replica.node.term);
      writeTxn(w, result);
    }),
  );
}
