import { split } from "@flotilla/base";
import { type Answer, type Call, headerOf } from "./call.ts";

/** Adds the CORS headers to the answer, and answers preflight requests itself. */
export function corsAnswer(call: Call): Answer | undefined {
  const { cors } = call.rule;
  if (!cors) return undefined;
  const origin = headerOf(call.request, "origin");
  const allowed = origin !== undefined && cors.origins.some((pattern) => matchesOrigin(pattern, origin));
  if (allowed) {
    // Browsers refuse "*" together with credentials, so the origin itself is named then.
    const everybody = cors.origins.includes("*") && !cors.credentials;
    call.extra.push("Access-Control-Allow-Origin", everybody ? "*" : origin);
    if (!everybody) call.extra.push("Vary", "Origin");
    if (cors.credentials) call.extra.push("Access-Control-Allow-Credentials", "true");
    if (cors.expose) call.extra.push("Access-Control-Expose-Headers", cors.expose);
  }
  if (call.request.method !== "OPTIONS" || headerOf(call.request, "access-control-request-method") === undefined) return undefined;
  if (allowed) {
    const asked = (wanted: string, header: string) => (wanted === "*" ? (headerOf(call.request, header) ?? "*") : wanted);
    call.extra.push("Access-Control-Allow-Methods", asked(cors.methods, "access-control-request-method"));
    const headers = asked(cors.headers, "access-control-request-headers");
    if (headers) call.extra.push("Access-Control-Allow-Headers", headers);
    call.extra.push("Access-Control-Max-Age", String(cors.maxAge_seconds));
  }
  return { code: 204 };
}

/** @param pattern "*", "https://example.com", or "https://*.example.com", where "*" stands for at least one label */
export function matchesOrigin(pattern: string, origin: string): boolean {
  if (pattern === "*") return true;
  const [start, end] = split(pattern.toLowerCase(), "*");
  const found = origin.toLowerCase();
  if (end === undefined) return found === start;
  return found.length > start.length + end.length && found.startsWith(start) && found.endsWith(end);
}
