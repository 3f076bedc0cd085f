import { ApiError, apiError, REASON_CODES, type Status, type StatusReason } from "@flotilla/api";
import type { Clock, Tracer } from "@flotilla/base";
import { ConnectionError, createRetrier, REQUEST_TIMEOUT_MS, type Retrier } from "../client-go.ts";
import { decode, encode } from "../codec.ts";
import { bearerToken, impersonationHeaders, type TokenSource } from "../credentials.ts";
import type { ClientConfig, ReadFile } from "../kubeconfig.ts";
import type { ClientMetrics } from "../metrics.ts";
import type { HttpResponse, HttpTransport } from "./http-transport.ts";

export interface RestDeps {
  http: HttpTransport;
  tokens: TokenSource;
  userAgent: string;
  /** Set if the client follows client-go. */
  retrier?: Retrier | undefined;
  impersonation?: Record<string, string> | undefined;
  /** Undefined if requests are not recorded. */
  metrics?: { recorder: ClientMetrics; clock: Clock; host: string } | undefined;
  tracer?: Tracer | undefined;
}

/** Returns what all REST calls of a client have in common. */
export function restDeps(
  deps: {
    clock: Clock;
    readFile: ReadFile;
    http: HttpTransport;
    tokens?: TokenSource;
    clientMetrics?: ClientMetrics;
    tracer?: Tracer | undefined;
  },
  {
    server,
    credentials,
    userAgent = "flotilla",
    impersonate,
    followsClientGo,
    isClusterStarting,
  }: ClientConfig,
): RestDeps {
  const tokens = deps.tokens ?? { current: bearerToken(credentials, deps), invalidate() {} };
  const metrics = deps.clientMetrics && {
    recorder: deps.clientMetrics,
    clock: deps.clock,
    host: URL.parse(server)?.host ?? server,
  };
  return {
    http: deps.http,
    tokens,
    userAgent,
    retrier: followsClientGo ? createRetrier(deps.clock, isClusterStarting) : undefined,
    impersonation: impersonationHeaders({ impersonate }),
    metrics,
    tracer: deps.tracer,
  };
}

const TIMEOUT_MS = 10_000;

export interface RestCall {
  method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  path: string;
  body?: unknown;
  contentType?: string;
  /** Defaults to JSON. */
  accept?: string;
  signal?: AbortSignal;
}

/**
 * Sends one request and decodes the JSON response.
 * @throws ApiError
 */
export async function callRest<R>(deps: RestDeps, call: RestCall): Promise<R> {
  const { metrics, retrier } = deps;
  const startedMs = metrics?.clock.monotonic() ?? 0;
  try {
    const response = await (retrier
      ? retrier(call.method, () => open(deps, call, REQUEST_TIMEOUT_MS), call.signal)
      : open(deps, call, TIMEOUT_MS));
    return decode<R>(await readAll(response));
  } finally {
    metrics?.recorder.finished(
      call.method,
      metrics.host,
      (metrics.clock.monotonic() - startedMs) / 1000,
    );
  }
}

/**
 * Sends a request and checks the status code. The caller reads the body.
 * @throws ApiError
 */
export async function open(
  deps: RestDeps,
  call: RestCall,
  timeoutMs: number,
): Promise<HttpResponse> {
  const body = call.body === undefined ? undefined : encode(call.body);
  const token = await deps.tokens.current();
  const traceparent = deps.tracer?.traceparent();
  const headers = {
    accept: call.accept ?? "application/json",
    ...(body ? { "content-type": call.contentType ?? "application/json" } : {}),
    "user-agent": deps.userAgent,
    ...deps.impersonation,
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    ...(traceparent === undefined ? undefined : { traceparent }),
  };

  const { metrics } = deps;
  let response: HttpResponse;
  try {
    response = await deps.http.request({
      method: call.method,
      path: call.path,
      headers,
      body,
      timeoutMs,
      signal: call.signal,
    });
  } catch (error) {
    metrics?.recorder.attempted(call.method, metrics.host, undefined);
    throw new ConnectionError((error as Error).message, { cause: error });
  }

  metrics?.recorder.attempted(call.method, metrics.host, response.status);
  if (response.status >= 200 && response.status < 300) return response;

  if (response.status === 401) deps.tokens.invalidate();
  // If the connection breaks during the body, the status code still tells what went wrong.
  throw failure(response.status, await readAll(response).catch(() => Buffer.alloc(0)));
}

export function failure(code: number, body: Uint8Array): ApiError {
  try {
    const status = decode<Status>(body);
    if (status.kind === "Status") return new ApiError(status);
  } catch {
    // The body is not JSON but, for example, a proxy's HTML page, so the error is derived from the
    // status code.
  }
  const reason = (Object.entries(REASON_CODES).find(([, c]) => c === code)?.[0] ??
    "InternalError") as StatusReason;
  const text = Buffer.from(body).toString("utf8").trim().slice(0, 200);
  return apiError(reason, text === "" ? `the server responded with status ${code}` : text);
}

async function readAll(response: HttpResponse): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  try {
    for await (const chunk of response.body) chunks.push(chunk);
  } catch (error) {
    throw new ConnectionError((error as Error).message, { cause: error });
  }
  return Buffer.concat(chunks);
}
