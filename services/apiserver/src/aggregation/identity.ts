import type { User } from "../request/call.ts";

/**
 * Returns the X-Remote-* headers that identify the user to an extension server, which trusts them
 * because this server is its front proxy.
 */
export function identityHeaders(user: User): Record<string, string | string[]> {
  const headers: Record<string, string | string[]> = {
    "X-Remote-User": bytes(user.name),
    "X-Remote-Group": user.groups.map(bytes),
  };
  if (user.uid) headers["X-Remote-Uid"] = bytes(user.uid);
  for (const [key, values] of Object.entries(user.extra ?? {})) {
    headers[`X-Remote-Extra-${escapeKey(key)}`] = values.map(bytes);
  }
  return headers;
}

/**
 * Encodes the text as UTF-8, which extension servers expect. Node writes each character of a header
 * as one byte.
 */
const bytes = (text: string): string => Buffer.from(text).toString("latin1");

/**
 * Percent-encodes the characters that a header's name may not contain, and the percent sign itself.
 */
const escapeKey = (key: string): string =>
  key.replace(/[^!#$&'*+\-.^_`|~0-9A-Za-z]/gu, (char) =>
    Array.from(
      new TextEncoder().encode(char),
      (byte) => `%${byte.toString(16).toUpperCase().padStart(2, "0")}`,
    ).join(""),
  );
