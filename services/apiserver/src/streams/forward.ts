import {
  type ClientRequest,
  request as httpRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type ServerResponse,
} from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
import { apiError } from "@flotilla/api";
import { beforeFirst, toGoMessage } from "@flotilla/base";
import { HOP_BY_HOP, passUpgrade } from "@flotilla/streaming";
import { HtmlLinks, type RewriteLink } from "./html-links.ts";

/** The server to which a request is forwarded. */
export interface Destination {
  scheme: "http" | "https";
  host: string;
  port: number;
  /** Path and query at that server. */
  path: string;
  /** Client certificate, and how to verify the server's certificate. Only for https. */
  tls?: Pick<
    RequestOptions,
    "agent" | "ca" | "allowPartialTrustChain" | "cert" | "key" | "rejectUnauthorized" | "servername"
  >;
  /** Headers that replace the client's headers. */
  headers?: Record<string, string | string[]>;
  /**
   * Rewrites Location headers and the links of HTML pages, so that they point back to this server.
   */
  rewriteLink?: RewriteLink;
}

/**
 * Limit for the headers of another server's response. Clients have the same limit for their
 * requests.
 */
const MAX_HEADER_BYTES = 1024 * 1024;
/** Headers that aren't forwarded, since the other server could use them to act as the client. */
const CREDENTIALS = /^(authorization$|impersonate-|x-remote-)/;

/**
 * Forwards a request and returns its response. Both are streamed.
 * @throws ApiError ServiceUnavailable if the other server can't be reached
 */
export async function forward(
  request: IncomingMessage,
  response: ServerResponse,
  destination: Destination,
  signal: AbortSignal,
): Promise<void> {
  const outgoing = open(request, destination, forwardedHeaders(request.headers), signal);
  const responded = waitForResponse(outgoing);
  request.pipe(outgoing);
  const backendResponse = await responded;
  const changes = request.method === "HEAD" ? [] : pageChanges(backendResponse, destination);
  const headers = responseHeaders(backendResponse, destination);
  if (changes.length > 0) delete headers["content-length"];
  response.writeHead(backendResponse.statusCode!, headers);
  response.flushHeaders();
  // If one side closes its connection, the other connection is closed
  // too. An error can't be reported, since the headers are already sent.
  await pipeline([backendResponse, ...changes, response]).catch(() => {});
}

export type Forward = typeof forward;

/**
 * Returns the streams that rewrite the links of an HTML page. A page in an unknown encoding is
 * forwarded unchanged.
 */
function pageChanges({ headers }: IncomingMessage, { rewriteLink }: Destination): Duplex[] {
  const type = beforeFirst(headers["content-type"] ?? "", ";")
    .trim()
    .toLowerCase();
  if (!rewriteLink || type !== "text/html") return [];
  const links = new HtmlLinks(rewriteLink);
  const encoding = headers["content-encoding"] ?? "";
  if (encoding === "gzip") return [createGunzip(), links, createGzip()];
  return encoding === "" ? [links] : [];
}

/**
 * Forwards a connection that changes its protocol, such as to WebSocket or SPDY.
 * @throws ApiError ServiceUnavailable if the other server can't be reached
 */
export async function forwardUpgrade(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  destination: Destination,
  signal: AbortSignal,
): Promise<void> {
  const outgoing = open(request, destination, upgradeHeaders(request.headers), signal);
  await passUpgrade(outgoing, socket, head).catch((error) => Promise.reject(unreachable(error)));
}

/** Returns the client's headers plus the protocol upgrade headers. */
export const upgradeHeaders = (headers: IncomingHttpHeaders): IncomingHttpHeaders => ({
  ...forwardedHeaders(headers),
  connection: "Upgrade",
  upgrade: headers.upgrade ?? "",
});

function open(
  request: IncomingMessage,
  destination: Destination,
  headers: IncomingHttpHeaders,
  signal: AbortSignal,
): ClientRequest {
  const { scheme, host, port, path, tls } = destination;
  const options = {
    method: request.method,
    host,
    port,
    path,
    headers: { ...headers, ...destination.headers },
    signal,
    maxHeaderSize: MAX_HEADER_BYTES,
  };
  return scheme === "https" ? httpsRequest({ ...options, ...tls }) : httpRequest(options);
}

function waitForResponse(outgoing: ClientRequest): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    outgoing.on("response", resolve);
    outgoing.on("error", (error) => reject(unreachable(error)));
  });
}

const unreachable = (error: Error) =>
  apiError("ServiceUnavailable", `error trying to reach service: ${toGoMessage(error.message)}`);

/** Returns the client's headers without its credentials and without hop-by-hop headers. */
export function forwardedHeaders(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const named = new Set(
    String(headers.connection ?? "")
      .toLowerCase()
      .split(/\s*,\s*/),
  );
  const kept = Object.entries(headers).filter(
    ([name]) =>
      !name.startsWith(":") && !HOP_BY_HOP.has(name) && !named.has(name) && !CREDENTIALS.test(name),
  );
  const host = headers.host ?? headers[":authority"];
  return { ...Object.fromEntries(kept), ...(host === undefined ? {} : { host: String(host) }) };
}

function responseHeaders(
  { headers }: IncomingMessage,
  { rewriteLink }: Destination,
): Record<string, string | string[]> {
  const kept: Record<string, string | string[]> = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value === undefined || HOP_BY_HOP.has(name)) continue;
    kept[name] = name === "location" && rewriteLink ? rewriteLink(value as string) : value;
  }
  return kept;
}
