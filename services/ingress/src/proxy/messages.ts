import type { IncomingMessage, ServerResponse } from "node:http";
import type { Http2ServerRequest, Http2ServerResponse } from "node:http2";
import { hasLength } from "@flotilla/base";
import type { HeaderList } from "../routing/change.ts";

/** A client's request and our answer, in HTTP/1.1 or HTTP/2. Node gives both nearly the same methods. */
export type Request = IncomingMessage | Http2ServerRequest;
export type Response = ServerResponse | Http2ServerResponse;

export function isHttp2(message: Request): message is Http2ServerRequest;
export function isHttp2(message: Response): message is Http2ServerResponse;
export function isHttp2(message: Request | Response): boolean {
  return "stream" in message;
}

/** Headers that concern a single connection and must not be passed on (RFC 9110, section 7.6.1). */
const HOP_BY_HOP = new Set(["connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade", "http2-settings"]);
export const isHopByHop = (name: string): boolean => HOP_BY_HOP.has(name);

export function hasBody(request: Request): boolean {
  if (isHttp2(request)) return !request.stream.endAfterHeaders;
  const length = request.headers["content-length"];
  return request.headers["transfer-encoding"] !== undefined || (length !== undefined && length !== "0");
}

/** Sends the status and the headers. With `ended`, nothing follows. */
export function sendHead(response: Response, code: number, headers: HeaderList, ended: boolean): void {
  if (!isHttp2(response)) {
    response.writeHead(code, headers);
    if (ended) response.end();
    return;
  }
  const values = new Map<string, string[]>();
  for (let i = 0; i < headers.length; i += 2) {
    const name = headers[i]!.toLowerCase();
    const known = values.get(name);
    const value = headers[i + 1]!;
    if (known) known.push(value);
    else values.set(name, [value]);
  }
  for (const [name, all] of values) if (!isHopByHop(name)) response.setHeader(name, hasLength(all, 1) ? all[0] : all);
  // For gRPC it matters that the headers end the stream if there is no body: only then they count as trailers.
  response.statusCode = code;
  if (ended) response.end();
  else response.writeHead(code);
}

/** Ends the connection or the stream, so that the client notices that the answer is incomplete. */
export function cutOff(response: Response): void {
  if (isHttp2(response)) response.stream.destroy();
  else response.destroy();
}
