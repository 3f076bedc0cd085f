import { SpecError } from "@flotilla/cluster-spec";
import { Code, type Replies, RpcError } from "@flotilla/rpc";
import { HealedFaultError, NoSuchFaultError } from "./errors.ts";

/** A gRPC failure: INVALID_ARGUMENT where no cluster could take the request, FAILED_PRECONDITION where this one can't. */
function toGrpc(error: unknown): RpcError {
  return new RpcError(codeOf(error), (error as Error).message);
}

function codeOf(error: unknown): Code {
  if (error instanceof SpecError) return Code.INVALID_ARGUMENT;
  if (error instanceof HealedFaultError) return Code.ABORTED;
  return error instanceof NoSuchFaultError ? Code.NOT_FOUND : Code.FAILED_PRECONDITION;
}

/** Lets the errors of a handler reach the client with their code. */
export const unaryHandler =
  <Q, R>(handle: (request: Q) => R | Promise<R>) =>
  async (request: Q): Promise<R> => {
    try {
      return await handle(request);
    } catch (error) {
      throw toGrpc(error);
    }
  };

/** Does the same for a handler with several replies. Its signal aborts when the client has gone. */
export const streamHandler =
  <Q, R>(handle: (request: Q, send: (message: R) => void, signal: AbortSignal) => Promise<void>) =>
  (request: Q, replies: Replies<R>): void => {
    const abort = new AbortController();
    replies.call.onClose = () => abort.abort();
    const run = async () => handle(request, (message) => replies.send(message), abort.signal);
    run().then(
      () => replies.end(),
      (error) => replies.fail(toGrpc(error)),
    );
  };
