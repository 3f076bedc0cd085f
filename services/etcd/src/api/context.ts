import type { Clock, Random, Tracer } from "@flotilla/base";
import type { MessageFns } from "@flotilla/rpc";
import { encode } from "@flotilla/rpc";
import type { UnaryCall } from "@flotilla/rpc/transport";
import { sign } from "../auth/signed.ts";
import type { AuthInfo } from "../auth/types.ts";
import type { CommandKind } from "../codec/command.ts";
import type { HeaderWriter } from "../codec/kv-responses.ts";
import type { Replica } from "../node/replica.ts";
import type { Result } from "../node/state-machine.ts";
import type { PeerTransport } from "../peer/transport.ts";
import type { Access } from "./access.ts";
import { traceProposal } from "./tracing.ts";

/** The state that the services of the client API share. */
export interface ApiContext {
  readonly replica: Replica;
  readonly peers: PeerTransport;
  readonly clock: Clock;
  readonly random: Random;
  readonly tracer?: Tracer | undefined;
  readonly clusterId: string;
  readonly memberId: string;
  readonly access: Access;
  readonly header: HeaderWriter;
  readonly limits: { maxRequestBytes: number; maxTxnOps: number; quotaBytes: number };
}

export const buildResponseHeader = (
  c: ApiContext,
  revision = c.replica.stateMachine.store.revision,
) => ({
  clusterId: c.clusterId,
  memberId: c.memberId,
  revision,
  raftTerm: c.replica.node.term,
});

/** Sends a response of this type, with its header. */
export function reply(
  c: ApiContext,
  call: UnaryCall,
  message: MessageFns<object>,
  value: object,
): void {
  call.reply(encode(message, { header: buildResponseHeader(c), ...value }));
}

export const linearizable = (c: ApiContext): Promise<void> =>
  new Promise((resolve, reject) =>
    c.replica.linearizable((error) => (error ? reject(error) : resolve())),
  );

/**
 * Replicates a command on behalf of a user. Permissions are checked when the command is applied.
 */
export function propose(
  c: ApiContext,
  authInfo: AuthInfo,
  kind: CommandKind,
  payload: Buffer,
  decoded: unknown,
  done: (result: Result | Error) => void,
  call?: UnaryCall,
): void {
  const callback = c.tracer ? traceProposal(c.tracer, c.replica, done) : done;
  if (authInfo.user === "") {
    c.replica.propose(kind, payload, decoded, callback, call);
  } else {
    c.replica.propose("signed", sign(authInfo, kind, payload), decoded, callback, call);
  }
}

/**
 * Proposes a command and resolves to its result. This is the promise form of `propose`.
 * @throws RpcError
 */
export const proposeAsync = (
  c: ApiContext,
  authInfo: AuthInfo,
  kind: CommandKind,
  payload: Buffer,
): Promise<Result> =>
  new Promise((resolve, reject) =>
    propose(c, authInfo, kind, payload, undefined, (r) =>
      r instanceof Error ? reject(r) : resolve(r),
    ),
  );

/**
 * Turns an async function into a handler that knows its caller. An error that the function throws
 * fails the call.
 */
export const withAuthentication =
  (
    c: ApiContext,
    handler: (request: Buffer, call: UnaryCall, authInfo: AuthInfo) => Promise<void>,
  ) =>
  (request: Buffer, call: UnaryCall): void => {
    c.access
      .identify(call)
      .then((authInfo) => handler(request, call, authInfo))
      .catch((error) => call.fail(error));
  };
