import type { IncomingMessage, ServerResponse } from "node:http";
import type { Writable } from "node:stream";
import { promisify } from "node:util";
import { constants, createGzip, gzip } from "node:zlib";
import { ApiError, apiError, errorWithoutReason, indentJson, type Status } from "@flotilla/api";
import type { Logger } from "@flotilla/base";
import { Code } from "@flotilla/rpc";
import { isTooLarge } from "../storage/etcd/client.ts";

const gzipAsync = promisify(gzip);
/**
 * Smaller bodies aren't compressed, since that would take longer than sending them. The limit is
 * upstream's.
 */
const MIN_GZIP_BYTES = 128 * 1024;

const GZIP_OPTIONS = { level: constants.Z_BEST_SPEED };
const GZIP_HEADERS = { "Content-Encoding": "gzip", Vary: "Accept-Encoding" };

const acceptsGzip = ({ headers }: IncomingMessage): boolean =>
  /\bgzip\b/.test(String(headers["accept-encoding"] ?? ""));

/** User agents that get pretty-printed JSON by default. */
const INTERACTIVE_CLIENTS = /^(curl|Wget|Mozilla\/5\.0)/;

/**
 * Returns whether to pretty-print JSON, by the `pretty` parameter or else the user agent. OpenAPI
 * documents never are.
 */
export function isIndented({
  url = "",
  headers,
}: Pick<IncomingMessage, "url" | "headers">): boolean {
  if (url.startsWith("/openapi/")) return false;
  const pretty = url.includes("pretty") && new URLSearchParams(url.split("?")[1]).get("pretty");
  return pretty
    ? /^(1|t|true)$/i.test(pretty)
    : INTERACTIVE_CLIENTS.test(headers["user-agent"] ?? "");
}

/** Sends a complete response. Large bodies are compressed if the client accepts gzip. */
export async function send(
  request: IncomingMessage,
  response: ServerResponse,
  code: number,
  contentType: string,
  body: Buffer | string,
  headers: Record<string, string | string[]> = {},
): Promise<void> {
  const isJson = contentType.startsWith("application/json");
  const text = isJson && isIndented(request) ? indentJson(String(body)) : body;
  let bytes = typeof text === "string" ? Buffer.from(text) : text;
  const all: Record<string, string | number | string[]> = {
    "Content-Type": contentType,
    "Cache-Control": "no-cache, private",
    ...headers,
  };
  if (bytes.length >= MIN_GZIP_BYTES && acceptsGzip(request)) {
    bytes = await gzipAsync(bytes, GZIP_OPTIONS);
    Object.assign(all, GZIP_HEADERS);
  }
  if (response.destroyed || response.headersSent) return;
  all["Content-Length"] = bytes.length;
  response.writeHead(code, all);
  response.end(request.method === "HEAD" ? undefined : bytes);
}

/**
 * Sends a large JSON response as fast as the client reads it, so that only a few of its chunks are
 * in memory. Resolves when it has been sent, or the client is gone.
 */
export async function sendChunks(
  request: IncomingMessage,
  response: ServerResponse,
  chunks: Iterable<Buffer>,
  headers: Record<string, string | string[]>,
): Promise<void> {
  if (response.destroyed || response.headersSent) return;
  const isCompressed = acceptsGzip(request);
  response.writeHead(200, {
    "Content-Type": "application/json",
    "Cache-Control": "no-cache, private",
    ...headers,
    ...(isCompressed && GZIP_HEADERS),
  });

  const compressor = isCompressed ? createGzip(GZIP_OPTIONS) : undefined;
  compressor?.pipe(response);
  const sink: Writable = compressor ?? response;
  const closed = new Promise<"closed">((resolve) =>
    response.once("close", () => resolve("closed")),
  );
  const drained = () => new Promise<void>((resolve) => sink.once("drain", resolve));

  for (const chunk of chunks) {
    if (!sink.write(chunk) && (await Promise.race([drained(), closed])) === "closed") {
      compressor?.destroy();
      return;
    }
  }
  sink.end();
  await closed;
  compressor?.destroy();
}

/**
 * Returns the Status for any thrown error. An error that isn't an ApiError is a bug, so it is
 * logged.
 */
export function toStatus(error: unknown, log: Logger): Status {
  if (error instanceof ApiError) return error.status;
  const { code, message } = error as { code?: number; message?: string };
  // These come from etcd. As upstream, they have no Retry-After, which would make client-go repeat
  // a write that may have been applied.
  if (code === Code.DEADLINE_EXCEEDED) {
    return apiError(
      "Timeout",
      "Timeout: request did not complete within requested timeout - context deadline exceeded",
      {},
    ).status;
  }
  if (message?.startsWith("etcdserver: ")) return errorWithoutReason(message).status;
  if (code === Code.UNAVAILABLE) {
    const description = message?.includes("keepalive")
      ? "keepalive ping failed to receive ACK within timeout"
      : `error reading from server: ${message?.replace("the connection was lost", "EOF")}`;
    return errorWithoutReason(`rpc error: code = Unavailable desc = ${description}`).status;
  }
  if (message && isTooLarge(error)) return errorWithoutReason(message).status;
  // Only a client's object that is nested too deeply can cause a stack overflow here.
  if (error instanceof RangeError && /call stack/.test(error.message)) {
    return apiError("BadRequest", "the object provided is unrecognized (it is nested too deeply)")
      .status;
  }
  log.error("request failed", { error });
  return apiError("InternalError", `Internal error occurred: ${message ?? String(error)}`).status;
}

export function statusHeaders(status: Status): Record<string, string> {
  const seconds = status.details?.retryAfterSeconds;
  return seconds === undefined ? {} : { "Retry-After": String(seconds) };
}

/**
 * Encodes text for a header. Node writes header values as Latin-1, so each UTF-8 byte is passed as
 * one character.
 */
const asBytes = (text: string): string => Buffer.from(text).toString("latin1");

const MAX_WARNINGS_CHARS = 4096;
const SHORT_WARNING_CHARS = 256;

/**
 * Shortens warnings to fit into headers. Clients and proxies reject long headers. If the warnings
 * exceed the total limit, each is truncated and the last ones are dropped.
 */
function truncateWarnings(warnings: readonly string[]): readonly string[] {
  // A character takes up to two UTF-16 units. The rest of a long text isn't needed to see that it
  // is too long.
  const takeChars = (text: string, max: number) => [...text.slice(0, 2 * max)].slice(0, max);
  let total = 0;
  if (
    warnings.every(
      (text) => (total += takeChars(text, MAX_WARNINGS_CHARS + 1).length) <= MAX_WARNINGS_CHARS,
    )
  ) {
    return warnings;
  }
  const kept: string[] = [];
  let written = 0;
  for (const text of warnings) {
    if (written >= MAX_WARNINGS_CHARS) break;
    const chars = takeChars(text, SHORT_WARNING_CHARS);
    written += chars.length;
    kept.push(chars.join(""));
  }
  return kept;
}

/** Formats Warning headers as kubectl expects them: code 299, an agent, and the quoted text. */
export function warningHeaders(warnings: readonly string[]): Record<string, string[]> {
  if (warnings.length === 0) return {};
  const lines = truncateWarnings([...new Set(warnings)]).map(
    (text) => `299 - "${asBytes(text.replace(/\p{Cc}/gu, "?")).replace(/(["\\])/g, "\\$1")}"`,
  );
  return { Warning: lines };
}
