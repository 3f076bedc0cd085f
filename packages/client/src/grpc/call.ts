import { type ApiError, apiError } from "@flotilla/api";
import { type Backoff, type Clock, sleep } from "@flotilla/base";
import { type CallOptions, isUnsent, type RpcError, type UnaryMethod } from "@flotilla/rpc";
import { ApiService } from "@flotilla/rpc/api";
import { ConnectionError, REQUEST_TIMEOUT_MS, type Retrier } from "../client-go.ts";
import type { TokenSource } from "../credentials.ts";
import type { ClientMetrics } from "../metrics.ts";
import { fromRpcError, getStatusCode, shouldFailOver } from "./errors.ts";
import type { ServerPool } from "./servers.ts";

export interface CallDeps {
  clock: Clock;
  servers: ServerPool;
  backoff: () => Backoff<"call">;
  /** Set if the client follows client-go. It then decides on all retries. */
  retrier?: Retrier | undefined;
  tokens: TokenSource;
  userAgent: string;
  impersonation?: Record<string, string> | undefined;
  metrics?: ClientMetrics | undefined;
}

const TIMEOUT_MS = 10_000;

/** The HTTP method of the equivalent REST request, for the calls where it isn't GET. */
const HTTP_METHODS = new Map<unknown, string>([
  [ApiService.create, "POST"],
  [ApiService.update, "PUT"],
  [ApiService.patch, "PATCH"],
  [ApiService.delete, "DELETE"],
  [ApiService.deleteCollection, "DELETE"],
]);

/**
 * Makes a unary call.
 * @throws ApiError
 */
export function callUnary<Q, R>(
  deps: CallDeps,
  { idempotent }: { idempotent: boolean },
  method: UnaryMethod<Q, R>,
  request: Q,
  signal?: AbortSignal,
): Promise<R> {
  const send = () => sendUnary(deps, idempotent, method, request, signal);
  return deps.retrier?.(HTTP_METHODS.get(method) ?? "GET", send, signal) ?? send();
}

/**
 * Sends a unary call, and fails over to the next server if one does not respond. A call that is not
 * idempotent is retried only if it was never sent. Each server is tried at most twice, with a short
 * backoff after all of them have failed.
 * @throws ApiError
 */
async function sendUnary<Q, R>(
  deps: CallDeps,
  idempotent: boolean,
  method: UnaryMethod<Q, R>,
  request: Q,
  signal?: AbortSignal,
): Promise<R> {
  const { clock, servers, metrics } = deps;
  const backoff = deps.backoff();
  const attempts = deps.retrier ? 1 : servers.size * 2;
  const caller = await getCallerMetadata(deps);
  const httpMethod = HTTP_METHODS.get(method) ?? "GET";

  const startedMs = clock.monotonic();
  let host = servers.address(servers.index);
  let last = "";

  try {
    for (let attempt = 1; attempt <= attempts; attempt++) {
      const index = servers.index;
      host = servers.address(index);
      if (signal?.aborted) throw apiError("Timeout", "the request was cancelled");

      try {
        const channel = await servers.ready();
        const reply = await channel.call(method, request, {
          timeoutMs: deps.retrier ? REQUEST_TIMEOUT_MS : TIMEOUT_MS,
          ...caller,
          signal,
        });
        metrics?.attempted(httpMethod, host, httpMethod === "POST" ? 201 : 200);
        servers.succeeded(index);
        return reply;
      } catch (error) {
        metrics?.attempted(httpMethod, host, getStatusCode(error));
        if (signal?.aborted) throw apiError("Timeout", "the request was cancelled");
        last = (error as Error).message;
        const unsent = isUnsent(error);
        if (!unsent && !shouldFailOver(error as RpcError)) throw rejection(deps, error as RpcError);
        servers.failed(index, last);
        if (!unsent && (!idempotent || attempt === attempts)) throw fromRpcError(error as RpcError);
      }

      // The next server is tried at once. Only after a full round over all servers do we wait.
      if (attempt % servers.size === 0 && attempt < attempts) {
        await sleep(clock, backoff.next("call"), signal);
      }
    }

    throw new ConnectionError(`no API server is available: ${last}`);
  } finally {
    metrics?.finished(httpMethod, host, (clock.monotonic() - startedMs) / 1000);
  }
}

/** Returns the metadata that identifies the caller. */
export async function getCallerMetadata({
  tokens,
  userAgent,
  impersonation,
}: CallDeps): Promise<CallOptions> {
  const token = await tokens.current();
  return {
    userAgent,
    authorization: token === undefined ? undefined : `Bearer ${token}`,
    impersonation,
  };
}

/** Converts the error of a rejected call, and invalidates the token if it was Unauthorized. */
export function rejection({ tokens }: CallDeps, error: RpcError): ApiError {
  const refused = fromRpcError(error);
  if (refused.reason === "Unauthorized") tokens.invalidate();
  return refused;
}
