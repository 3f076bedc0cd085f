import http from "node:http";
import https from "node:https";
import { changeHeaders, withoutHeaders } from "../routing/change.ts";
import type { ExternalAuth } from "../routing/route.ts";
import { type Call, getHeader, type LocalResponse } from "./call.ts";
import { isHopByHop } from "./messages.ts";

const TIMEOUT_MS = 60_000;
/**
 * Headers of the request that the authentication server doesn't get, since its own request has no
 * body.
 */
const BODY_HEADERS = new Set(["host", "content-length", "content-type", "expect"]);

/**
 * Sends an authentication subrequest to the rule's `externalAuth` server for each request, in the
 * format that oauth2-proxy and others expect.
 */
export function createExternalAuth(): (
  call: Call,
) => Promise<LocalResponse | undefined> | undefined {
  const agents = {
    "http:": new http.Agent({ keepAlive: true }),
    "https:": new https.Agent({ keepAlive: true }),
  };

  const authorize = async (call: Call, auth: ExternalAuth): Promise<LocalResponse | undefined> => {
    const { url: requestUrl, request, extraHeaders } = call;
    const original = `${requestUrl.scheme}://${getHeader(request, "host") ?? requestUrl.host}${requestUrl.path}${requestUrl.search}`;
    const url = new URL(expandVariables(auth.url, call, original));

    const raw = withoutHeaders(
      request.rawHeaders,
      (name) => isHopByHop(name) || BODY_HEADERS.has(name) || name.startsWith(":"),
    );
    const subrequestHeaders = [
      ["Host", url.host],
      ["X-Original-URL", original],
      ["X-Original-Method", request.method ?? "GET"],
      ["X-Sent-From", "nginx-ingress-controller"],
      ["X-Auth-Request-Redirect", `${requestUrl.path}${requestUrl.search}`],
      ["X-Real-IP", call.client],
      ["X-Forwarded-For", call.client],
    ] as const;

    const found = await get(
      url,
      auth.method ?? "GET",
      changeHeaders(raw, { set: subrequestHeaders }),
      agents,
    );
    if (!found) return { code: 500, body: "the authentication server is not responding" };

    const { statusCode = 500, headers } = found;
    if (statusCode >= 200 && statusCode < 300) {
      const given: [string, string][] = [];
      for (const name of auth.responseHeaders) {
        const value = headers[name.toLowerCase()];
        if (value !== undefined) given.push([name, String(value)]);
      }
      // A client must not be able to send these headers itself, so those that the server left out
      // are removed.
      call.authHeaders = { remove: auth.responseHeaders, set: given };
      for (const cookie of headers["set-cookie"] ?? []) extraHeaders.push("Set-Cookie", cookie);
      return undefined;
    }

    if (statusCode === 401 && auth.signIn) {
      const target = expandVariables(auth.signIn, call, original);
      const redirectParam = /[?&]rd=/.test(target)
        ? ""
        : `${target.includes("?") ? "&" : "?"}rd=${encodeURIComponent(original)}`;
      return { code: 302, headers: ["Location", target + redirectParam] };
    }

    const challenge = headers["www-authenticate"];
    // Other codes than these two mean that the authentication server has a problem.
    return {
      code: statusCode === 401 || statusCode === 403 ? statusCode : 500,
      headers: challenge ? ["WWW-Authenticate", challenge] : [],
    };
  };
  return (call) => (call.rule.externalAuth ? authorize(call, call.rule.externalAuth) : undefined);
}

/** Expands the nginx variables that are commonly used in auth-url and auth-signin. */
function expandVariables(
  text: string,
  { url: requestUrl, request }: Call,
  original: string,
): string {
  const host = getHeader(request, "host") ?? requestUrl.host;
  const values: Record<string, string> = {
    host: requestUrl.host,
    http_host: host,
    scheme: requestUrl.scheme,
    request_uri: requestUrl.path + requestUrl.search,
    escaped_request_uri: encodeURIComponent(requestUrl.path + requestUrl.search),
    pass_access_scheme: requestUrl.scheme,
    best_http_host: host,
    original_url: original,
  };
  return text.replace(/\$\{?(\w+)\}?/g, (all, name) => values[name] ?? all);
}

function get(
  url: URL,
  method: string,
  headers: string[],
  agents: { "http:": http.Agent; "https:": https.Agent },
): Promise<http.IncomingMessage | undefined> {
  return new Promise((resolve) => {
    const secure = url.protocol === "https:";
    const options = {
      method,
      headers,
      agent: secure ? agents["https:"] : agents["http:"],
      timeout: TIMEOUT_MS,
      rejectUnauthorized: false,
    };
    const sent = (secure ? https : http).request(url, options, (response) => {
      response.resume();
      resolve(response);
    });
    sent.on("timeout", () => sent.destroy());
    sent.on("error", () => resolve(undefined));
    sent.end();
  });
}
