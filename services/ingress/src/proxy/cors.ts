import { split } from "@flotilla/base";
import { type Call, getHeader, type LocalResponse } from "./call.ts";

/** Adds the CORS headers to the response, and responds to preflight requests directly. */
export function handleCors(call: Call): LocalResponse | undefined {
  const { cors } = call.rule;
  if (!cors) return undefined;

  const origin = getHeader(call.request, "origin");
  const allowed =
    origin !== undefined && cors.origins.some((pattern) => matchesOrigin(pattern, origin));
  if (allowed) {
    // Browsers reject "*" together with credentials, so the origin is echoed in that case.
    const anyOrigin = cors.origins.includes("*") && !cors.credentials;
    call.extraHeaders.push("Access-Control-Allow-Origin", anyOrigin ? "*" : origin);
    if (!anyOrigin) call.extraHeaders.push("Vary", "Origin");
    if (cors.credentials) call.extraHeaders.push("Access-Control-Allow-Credentials", "true");
    if (cors.expose) call.extraHeaders.push("Access-Control-Expose-Headers", cors.expose);
  }

  if (
    call.request.method !== "OPTIONS" ||
    getHeader(call.request, "access-control-request-method") === undefined
  ) {
    return undefined;
  }

  if (allowed) {
    const expandWildcard = (desired: string, header: string) =>
      desired === "*" ? (getHeader(call.request, header) ?? "*") : desired;
    call.extraHeaders.push(
      "Access-Control-Allow-Methods",
      expandWildcard(cors.methods, "access-control-request-method"),
    );
    const headers = expandWildcard(cors.headers, "access-control-request-headers");
    if (headers) call.extraHeaders.push("Access-Control-Allow-Headers", headers);
    call.extraHeaders.push("Access-Control-Max-Age", String(cors.maxAgeSeconds));
  }

  return { code: 204 };
}

/**
 * Returns whether an origin matches a CORS pattern.
 * @param pattern "*", "https://example.com", or "https://*.example.com", where "*" stands for at
 *   least one label
 */
export function matchesOrigin(pattern: string, origin: string): boolean {
  if (pattern === "*") return true;
  const [start, end] = split(pattern.toLowerCase(), "*");
  const found = origin.toLowerCase();
  if (end === undefined) return found === start;
  return found.length > start.length + end.length && found.startsWith(start) && found.endsWith(end);
}
