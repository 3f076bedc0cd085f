import { createHmac } from "node:crypto";
import { type Random, randomInt } from "@flotilla/base";

const ALPHABET = "abcdefghijklmnopqrstuvwxyz0123456789";

/** A bootstrap token: `id.secret`, 6 and 16 characters (authentication.k8s.io, "Token format"). */
export interface BootstrapToken {
  id: string;
  secret: string;
}

export function createBootstrapToken(random: Random): BootstrapToken {
  const text = (length: number) =>
    Array.from({ length }, () => ALPHABET[randomInt(random, ALPHABET.length)]).join("");
  return { id: text(6), secret: text(16) };
}

export const isBootstrapTokenId = (text: string): boolean => /^[a-z0-9]{6}$/.test(text);

export function parseBootstrapToken(text: string): BootstrapToken | undefined {
  const match = /^([a-z0-9]{6})\.([a-z0-9]{16})$/.exec(text);
  return match ? { id: match[1]!, secret: match[2]! } : undefined;
}

/**
 * Signs content with a token, as a detached JWS (RFC 7515, appendix F). The control plane signs the
 * cluster-info ConfigMap this way, and joining nodes verify it.
 */
export function detachedSignature(content: string, { id, secret }: BootstrapToken): string {
  const header = Buffer.from(JSON.stringify({ alg: "HS256", kid: id })).toString("base64url");
  const text = `${header}.${Buffer.from(content).toString("base64url")}`;
  return `${header}..${createHmac("sha256", secret).update(text).digest("base64url")}`;
}
