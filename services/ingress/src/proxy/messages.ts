import type { IncomingMessage, ServerResponse } from "node:http";
import type { Http2ServerRequest, Http2ServerResponse } from "node:http2";
import { hasLength } from "@flotilla/base";
import { type HeaderList, headerPairs } from "../routing/change.ts";

/** An HTTP/1.1 or HTTP/2 request and response. Node gives both versions nearly the same API. */
export type Request = IncomingMessage | Http2ServerRequest;
export type Response = ServerResponse | Http2ServerResponse;

export function isHttp2(message: Request): message is Http2ServerRequest;
export function isHttp2(message: Response): message is Http2ServerResponse;
export function isHttp2(message: Request | Response): boolean {
  return "stream" in message;
}

/** Hop-by-hop headers, which must not be forwarded (RFC 9110, section 7.6.1). */
const HOP_BY_HOP = new Set([
  "connection",
  "keep-alive",
  "proxy-connection",
  "transfer-encoding",
  "upgrade",
  "http2-settings",
]);
export const isHopByHop = (name: string): boolean => HOP_BY_HOP.has(name);

export function hasBody(request: Request): boolean {
  if (isHttp2(request)) return !request.stream.endAfterHeaders;
  const length = request.headers["content-length"];
  return (
    request.headers["transfer-encoding"] !== undefined || (length !== undefined && length !== "0")
  );
}

/** Sends the status and the headers. With `ended`, nothing follows. */
export function sendHead(
  response: Response,
  code: number,
  headers: HeaderList,
  { ended }: { ended: boolean },
): void {
  if (!isHttp2(response)) {
    response.writeHead(code, headers);
    if (ended) response.end();
    return;
  }
  const values = new Map<string, string[]>();
  for (const [rawName, value] of headerPairs(headers)) {
    const name = rawName.toLowerCase();
    const known = values.get(name);
    if (known) {
      known.push(value);
    } else {
      values.set(name, [value]);
    }
  }
  for (const [name, all] of values) {
    if (!isHopByHop(name)) response.setHeader(name, hasLength(all, 1) ? all[0] : all);
  }
  // For gRPC it matters that the headers end the stream if there is no body: only then they count
  // as trailers.
  response.statusCode = code;
  if (ended) {
    response.end();
  } else {
    response.writeHead(code);
  }
}

/** Aborts the connection or stream, so that the client sees that the response is incomplete. */
export function abortResponse(response: Response): void {
  if (isHttp2(response)) {
    response.stream.destroy();
  } else {
    response.destroy();
  }
}
