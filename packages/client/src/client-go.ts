// The timeouts and retries of client-go's transport and rest.Request, for both gRPC and REST.
import { ApiError, apiError } from "@flotilla/api";
import { type Clock, sleep } from "@flotilla/base";
import type { ApiClient } from "./client.ts";

/** The health check of HTTP/2 connections: ReadIdleTimeout and PingTimeout. */
export const HEALTH_CHECK = { idleMs: 30_000, timeoutMs: 15_000 };
export const HANDSHAKE_TIMEOUT_MS = 10_000;
/** client-go has no timeout. This one lets the server's own, of one minute, come first. */
export const REQUEST_TIMEOUT_MS = 70_000;
/** The delay before a read is repeated whose connection broke. */
const RECONNECT_DELAY_MS = 1_000;
export const MAX_RETRIES = 10;

/** Thrown when a request got no response, because its connection could not be made or broke. */
export class ConnectionError extends ApiError {
  /** False if nothing accepted the connection. */
  readonly wasConnected: boolean;

  constructor(message: string, options?: ErrorOptions) {
    super(apiError("ServiceUnavailable", message).status);
    this.cause = options?.cause;
    // grpc-js only reports the system's error code as part of a message.
    this.wasConnected = !/ECONNREFUSED|EHOSTUNREACH|ENETUNREACH|ENOTFOUND/.test(message);
  }
}

/** Sends a request, and may repeat it. */
export type Retrier = <R>(
  method: string,
  send: () => Promise<R>,
  signal?: AbortSignal,
) => Promise<R>;

/**
 * Repeats reads whose connection broke, and any request that is rejected with Retry-After.
 * @param isClusterStarting if set, nothing is repeated before the first success
 */
export function createRetrier(clock: Clock, isClusterStarting = false): Retrier {
  let isStarting = isClusterStarting;

  return async (method, send, signal) => {
    for (let retries = 0; ; retries++) {
      try {
        const response = await send();
        isStarting = false;
        return response;
      } catch (error) {
        const delayMs = getRetryDelayMs(method, error);
        if (isStarting || delayMs === undefined || retries === MAX_RETRIES) throw error;

        await sleep(clock, delayMs, signal);
        if (signal?.aborted) throw error;
      }
    }
  };
}

/** Returns undefined if client-go doesn't repeat a request after this error. */
export function getRetryDelayMs(method: string, error: unknown): number | undefined {
  if (error instanceof ConnectionError) {
    return method === "GET" && error.wasConnected ? RECONNECT_DELAY_MS : undefined;
  }
  if (!(error instanceof ApiError) || (error.code !== 429 && error.code < 500)) return undefined;

  const seconds = error.status.details?.retryAfterSeconds;
  return seconds ? seconds * 1000 : undefined;
}

/**
 * Limits the requests for single objects, like rest.Config.Timeout. The connection stays open.
 * Clients that don't follow client-go keep their own timeout.
 */
export function withRequestTimeout(client: ApiClient, clock: Clock, timeoutMs: number): ApiClient {
  if (!client.followsClientGo) return client;

  const limit = async <O extends { signal?: AbortSignal }, R>(
    options: O,
    send: (options: O) => Promise<R>,
  ) => {
    options.signal?.throwIfAborted();
    const ended = new AbortController();
    void sleep(clock, timeoutMs, options.signal, ended.signal).then(() => ended.abort());
    try {
      return await send({ ...options, signal: ended.signal });
    } finally {
      ended.abort();
    }
  };

  return {
    ...client,
    get: (type, name, options = {}) => limit(options, (limited) => client.get(type, name, limited)),
    create: (type, object, options = {}) =>
      limit(options, (limited) => client.create(type, object, limited)),
    update: (type, object, options = {}) =>
      limit(options, (limited) => client.update(type, object, limited)),
    patch: (type, name, patch, options = {}) =>
      limit(options, (limited) => client.patch(type, name, patch, limited)),
  };
}
