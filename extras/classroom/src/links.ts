// The tokens in the students' links, and request authentication.
import { createHmac, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { StatefulSet, Stored } from "@flotilla/api";
import { LINK_VERSION } from "./types.ts";

const hmac = (key: string, text: string): string =>
  createHmac("sha256", key).update(text).digest("base64url");

/**
 * Returns the token of a cluster's dashboard. Each version yields a different token, which revokes
 * earlier links.
 */
export const dashboardToken = (key: string, cluster: string, version = 0): string =>
  hmac(key, version === 0 ? cluster : `${cluster}/${version}`);

export const getToken = (key: string, { metadata, spec }: Stored<StatefulSet>): string =>
  dashboardToken(
    key,
    metadata.name,
    Number(spec?.template.metadata?.annotations?.[LINK_VERSION] ?? 0),
  );

/** Returns the cookie that the dashboard sets for a token (`Access` in flotillad). */
export const getSessionCookie = (token: string): string => hmac(token, "cookie");

function isEqual(actual: string, expected: string): boolean {
  const actualBytes = Buffer.from(actual);
  const expectedBytes = Buffer.from(expected);
  return actualBytes.length === expectedBytes.length && timingSafeEqual(actualBytes, expectedBytes);
}

/** Returns whether a request has this token in its URL, or the session cookie for it. */
export function isAuthenticated(
  { url = "", headers }: Pick<IncomingMessage, "url" | "headers">,
  token: string,
): boolean {
  const query = new URLSearchParams(url.split("?")[1]);
  if (isEqual(query.get("token") ?? "", token)) return true;
  const session = `flotilla=${getSessionCookie(token)}`;
  return (headers.cookie ?? "").split("; ").some((cookie) => isEqual(cookie, session));
}
