import { readFileSync } from "node:fs";
import { type Clock, parseDuration } from "@flotilla/base";
import { FlagError } from "@flotilla/process/flags.ts";
import { type JwtOptions, JwtTokens } from "./jwt.ts";
import { SimpleTokens } from "./simple-tokens.ts";

export type TokenSpec =
  | { kind: "simple" }
  | { kind: "jwt"; publicKeyFile: string; privateKeyFile: string; method: string; ttlMs: number };

const JWT_TTL_MS = 300_000;
const JWT_OPTIONS = ["sign-method", "pub-key", "priv-key", "ttl"];

/**
 * Parses `--auth-token`: `simple`, or `jwt,pub-key=…,priv-key=…,sign-method=…,ttl=…`.
 * @throws FlagError if the token type or an option is invalid
 */
export function parseTokenSpec(text: string): TokenSpec {
  const [kind, ...pairs] = text.split(",");
  if (kind === "" || kind === "simple") return { kind: "simple" };
  if (kind !== "jwt") {
    throw new FlagError(`--auth-token must be "simple" or begin with "jwt", not "${kind}"`);
  }

  const options = new Map<string, string>();
  for (const pair of pairs) {
    const at = pair.indexOf("=");
    const name = pair.slice(0, at);
    if (at < 1 || !JWT_OPTIONS.includes(name)) {
      throw new FlagError(`--auth-token: "${pair}" is not one of ${JWT_OPTIONS.join(", ")}`);
    }
    if (options.has(name)) throw new FlagError(`--auth-token: ${name} is given twice`);
    options.set(name, pair.slice(at + 1));
  }

  const method = options.get("sign-method");
  if (!method) throw new FlagError("--auth-token: jwt needs sign-method");

  const ttl = options.get("ttl");
  const ttlMs = ttl === undefined ? JWT_TTL_MS : parseDuration(ttl);
  if (!ttlMs || ttlMs < 0) throw new FlagError(`--auth-token: ttl "${ttl}" is not a duration`);

  return {
    kind,
    method,
    ttlMs,
    publicKeyFile: options.get("pub-key") ?? "",
    privateKeyFile: options.get("priv-key") ?? "",
  };
}

/**
 * Creates the token provider of --auth-token.
 * @throws Error if a key file cannot be read or doesn't fit the method
 */
export function createTokens(
  spec: TokenSpec,
  simpleTtlSeconds: number,
  clock: Clock,
): SimpleTokens | JwtTokens {
  if (spec.kind === "simple") return new SimpleTokens(clock, simpleTtlSeconds);
  const file = (path: string) => (path === "" ? undefined : readFileSync(path));
  const options: JwtOptions = {
    ...spec,
    publicKey: file(spec.publicKeyFile),
    privateKey: file(spec.privateKeyFile),
  };
  return new JwtTokens(clock, options);
}
