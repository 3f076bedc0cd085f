import { changeHeaders, type HeaderList, withoutHeaders } from "../routing/change.ts";
import type { Backend } from "../routing/route.ts";
import { type Call, getHeader } from "./call.ts";
import { hasBody, isHopByHop } from "./messages.ts";

/** Headers that the proxy writes itself, so that pods can rely on them. */
const PROXY_HEADERS = new Set([
  "host",
  "expect", // the proxy has already sent "100 Continue"
  "x-request-id",
  "x-real-ip",
  "x-forwarded-for",
  "x-forwarded-host",
  "x-forwarded-port",
  "x-forwarded-proto",
  "x-forwarded-scheme",
  "x-scheme",
]);

/** Returns the headers of the upstream request, including ingress-nginx's X-Forwarded-* headers. */
export function podHeaders(call: Call, backend: Backend): HeaderList {
  const { request, url, rule, client } = call;
  const host = getHeader(request, "host") ?? getHeader(request, ":authority") ?? url.host;

  const headers = withoutHeaders(
    request.rawHeaders,
    (name) => isHopByHop(name) || PROXY_HEADERS.has(name) || name.startsWith(":"),
  );
  headers.push(
    "Host",
    rule.rewrite?.host ?? host,
    "X-Request-ID",
    call.id,
    "X-Real-IP",
    client,
    "X-Forwarded-For",
    call.forwardedFor,
    "X-Forwarded-Host",
    host,
    "X-Forwarded-Port",
    String(url.port),
    "X-Forwarded-Proto",
    url.scheme,
    "X-Forwarded-Scheme",
    url.scheme,
    "X-Scheme",
    url.scheme,
  );

  if (hasBody(request) && request.headers["content-length"] === undefined) {
    headers.push("Transfer-Encoding", "chunked");
  }

  if (!call.authHeaders && !rule.requestHeaders && !backend.requestHeaders) return headers;
  return [call.authHeaders, rule.requestHeaders, backend.requestHeaders].reduce(
    changeHeaders,
    headers,
  );
}
