import { BUG_MESSAGE, errorMessage, findBug } from "@flotilla/base";
import { SpecError } from "@flotilla/cluster-spec";
import { Code, type ResponseStream, RpcError, STACK_METADATA_KEY } from "@flotilla/rpc";
import { DataLossError, HealedFaultError, HostAccessError, NoSuchFaultError } from "./errors.ts";

/**
 * The maximum length of a stack trace in a response. gRPC trailers are limited to a few kilobytes.
 */
const MAX_STACK_CHARS = 2000;

/**
 * Maps an error to a gRPC status: INVALID_ARGUMENT if no cluster could serve the request,
 * FAILED_PRECONDITION if this one can't, and INTERNAL for a bug, whose stack trace is in the
 * metadata.
 */
export function toGrpc(error: unknown): RpcError {
  const bug = findBug(error);
  if (!bug) return new RpcError(toStatusCode(error), errorMessage(error));

  const stack = String(bug.stack).slice(0, MAX_STACK_CHARS).toWellFormed();
  return new RpcError(Code.INTERNAL, BUG_MESSAGE, { [STACK_METADATA_KEY]: encodeURI(stack) });
}

function toStatusCode(error: unknown): Code {
  if (error instanceof SpecError) return Code.INVALID_ARGUMENT;
  if (error instanceof HostAccessError) return Code.PERMISSION_DENIED;
  if (error instanceof HealedFaultError || error instanceof DataLossError) return Code.ABORTED;
  return error instanceof NoSuchFaultError ? Code.NOT_FOUND : Code.FAILED_PRECONDITION;
}

/** Wraps a unary handler so that its errors reach the client with a status code. */
export const unaryHandler =
  <Q, R>(handle: (request: Q) => R | Promise<R>) =>
  async (request: Q): Promise<R> => {
    try {
      return await handle(request);
    } catch (error) {
      throw toGrpc(error);
    }
  };

/**
 * Wraps a server-streaming handler so that its errors reach the client with a status code. Its
 * signal aborts when the client disconnects.
 */
export const streamHandler =
  <Q, R>(handle: (request: Q, send: (message: R) => void, signal: AbortSignal) => Promise<void>) =>
  (request: Q, replies: ResponseStream<R>): void => {
    const abort = new AbortController();
    replies.call.onClose = () => abort.abort();
    const run = async () => handle(request, (message) => replies.send(message), abort.signal);
    run().then(
      () => replies.end(),
      (error) => replies.fail(toGrpc(error)),
    );
  };
