import type { Secret } from "@flotilla/api";
import { parseRfc3339 } from "@flotilla/base";
import { isBootstrapTokenId } from "@flotilla/pki";

export const TOKEN_TYPE = "bootstrap.kubernetes.io/token";
export const TOKEN_NAMESPACE = "kube-system";

const field = (secret: Secret, name: string): string =>
  Buffer.from(secret.data?.[name] ?? "", "base64").toString("utf8");

/**
 * Returns the milliseconds until a bootstrap token expires, or undefined if it never does. An
 * invalid expiration counts as expired.
 */
export function expiresInMs(secret: Secret, nowMs: number): number | undefined {
  const text = field(secret, "expiration");
  if (secret.type !== TOKEN_TYPE || text === "") return undefined;
  const atMs = parseRfc3339(text);
  return Number.isNaN(atMs) ? 0 : atMs - nowMs;
}

/** Returns the ID and the secret part of a token that may sign, or undefined. */
export function signingToken(
  secret: Secret,
  nowMs: number,
): { id: string; secret: string } | undefined {
  const token = { id: field(secret, "token-id"), secret: field(secret, "token-secret") };
  const named = secret.metadata.name === `bootstrap-token-${token.id}`;
  if (
    secret.type !== TOKEN_TYPE ||
    !named ||
    !isBootstrapTokenId(token.id) ||
    token.secret === ""
  ) {
    return undefined;
  }
  const leftMs = expiresInMs(secret, nowMs);
  const expired = leftMs !== undefined && leftMs <= 0;
  return !expired && field(secret, "usage-bootstrap-signing") === "true" ? token : undefined;
}
