import { createPublicKey, type KeyObject } from "node:crypto";
import { type Clock, readJson } from "@flotilla/base";
import { compactVerify, decodeJwt, decodeProtectedHeader, type JWK } from "jose";
import type { JwtDocument } from "./document.ts";
import type { Claims } from "./mapping.ts";

/**
 * All algorithms of JWTs that upstream allows. Algorithms with a shared secret aren't among them.
 */
export const ALGORITHMS = [
  "ES256",
  "ES384",
  "ES512",
  "PS256",
  "PS384",
  "PS512",
  "RS256",
  "RS384",
  "RS512",
] as const;

/** Tolerated clock skew of issuers. */
const CLOCK_SKEW_SECONDS = 300;

/**
 * Gets a JSON document.
 * @throws Error if there is none
 */
export type GetJson = (url: string, certificateAuthority: string | undefined) => Promise<unknown>;

interface Key {
  id: string | undefined;
  key: KeyObject;
}

/**
 * Checks the tokens of one issuer. The issuer's keys are fetched when the first token arrives,
 * since the issuer may itself run in this cluster, and again when a token was signed with an
 * unknown key.
 */
export class Issuer {
  private readonly clock: Clock;
  private readonly getJson: GetJson;
  private readonly document: JwtDocument["issuer"];
  private readonly algorithms: readonly string[];
  private keys: readonly Key[] = [];
  /** The in-flight request for keys, which concurrent tokens share. */
  private fetching: Promise<void> | undefined;

  constructor(
    clock: Clock,
    getJson: GetJson,
    document: JwtDocument["issuer"],
    algorithms: readonly string[],
  ) {
    this.clock = clock;
    this.getJson = getJson;
    this.document = document;
    this.algorithms = algorithms;
  }

  /**
   * Returns whether the token's `iss` claim names this issuer. The signature isn't verified yet.
   */
  isNamedIn(token: string): boolean {
    try {
      return normalizeIssuer(decodeJwt(token)) === this.document.url;
    } catch {
      return false; // the token isn't a JWT
    }
  }

  /**
   * Returns the claims of a valid token.
   * @throws Error that says what is wrong with the token
   */
  async verify(token: string): Promise<Claims> {
    const claims =
      (await this.payload(token)) ?? (await this.fetchKeys().then(() => this.payload(token)));
    if (!claims) {
      throw new Error("failed to verify signature: no key of the issuer has signed the token");
    }
    const now = this.clock.now() / 1000;
    const {
      exp = 0,
      nbf = 0,
      aud = [],
    } = claims as { exp?: number; nbf?: number; aud?: string | string[] };
    if (normalizeIssuer(claims) !== this.document.url) {
      throw new Error("the token has another issuer");
    }
    if (exp <= now) throw new Error("token is expired");
    if (nbf > now + CLOCK_SKEW_SECONDS) throw new Error("the token is not valid yet");
    if (![aud].flat().some((audience) => this.document.audiences.includes(audience))) {
      throw new Error(
        `expected audience in ${JSON.stringify(this.document.audiences)} got ${JSON.stringify(aud)}`,
      );
    }
    return claims;
  }

  /**
   * Verifies a token and returns its claims. Returns undefined if none of the known keys has signed
   * the token.
   */
  private async payload(token: string): Promise<Claims | undefined> {
    const { alg = "", kid } = decodeProtectedHeader(token);
    if (!this.algorithms.includes(alg)) {
      throw new Error(
        `id token signed with unsupported algorithm, expected ${this.algorithms} got ${alg}`,
      );
    }
    for (const { id, key } of this.keys) {
      if (kid && id !== kid) continue;
      const payload = await compactVerify(token, key, { algorithms: [alg] }).then(
        (result) => result.payload,
        () => undefined,
      );
      if (payload) return readJson(Buffer.from(payload).toString()) as Claims;
    }
    return undefined;
  }

  private fetchKeys(): Promise<void> {
    this.fetching ??= this.loadKeys().finally(() => {
      this.fetching = undefined;
    });
    return this.fetching;
  }

  private async loadKeys(): Promise<void> {
    const { url, discoveryURL, certificateAuthority } = this.document;
    const address = discoveryURL ?? `${url.replace(/\/$/, "")}/.well-known/openid-configuration`;
    const { issuer, jwks_uri } = (await this.getJson(address, certificateAuthority)) as {
      issuer?: unknown;
      jwks_uri?: unknown;
    };
    if (issuer !== url) {
      throw new Error(
        `issuer did not match the issuer returned by provider, expected "${url}" got "${issuer}"`,
      );
    }
    const { keys = [] } = (await this.getJson(String(jwks_uri), certificateAuthority)) as {
      keys?: JWK[];
    };
    this.keys = keys
      .filter(({ use = "sig" }) => use === "sig")
      .map((jwk) => importKey(jwk))
      .filter((key) => key !== undefined);
  }
}

/** Returns a token's issuer. Some of Google's tokens name it without "https://". */
const normalizeIssuer = ({ iss }: Claims): unknown =>
  iss === "accounts.google.com" ? `https://${iss}` : iss;

/**
 * Imports a JSON Web Key. Returns undefined for keys of a kind that Node doesn't know, since an
 * issuer may publish keys for other purposes too.
 */
function importKey(jwk: JWK): Key | undefined {
  try {
    return {
      id: jwk["kid"] as string | undefined,
      key: createPublicKey({ key: jwk, format: "jwk" }),
    };
  } catch {
    return undefined;
  }
}
