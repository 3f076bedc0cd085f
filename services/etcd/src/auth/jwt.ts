import { createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";
import type { Clock } from "@flotilla/base";
import { JOSEError } from "jose/errors";
import { SignJWT } from "jose/jwt/sign";
import { jwtVerify } from "jose/jwt/verify";
import { rpcError } from "../errors.ts";
import type { AuthInfo } from "./types.ts";

export interface JwtOptions {
  /**
   * The public key in PEM format, or the secret itself for HMAC methods. If it is missing, the
   * public key is derived from `privateKey`.
   */
  readonly publicKey: Buffer | undefined;
  readonly privateKey: Buffer | undefined;
  readonly method: string;
  readonly ttlMs: number;
}

interface Keys {
  readonly signing: KeyObject | Uint8Array | undefined;
  readonly verifying: KeyObject | Uint8Array;
}

const MAX_CACHED = 4096;
/**
 * The maximum number of concurrent verifications. Unauthenticated clients can start them, and they
 * run in the same thread pool as disk writes.
 */
const MAX_PENDING = 1024;
/** The minimum size of an RSA key (RFC 7518, section 3.3). jose rejects shorter keys. */
const MIN_RSA_BITS = 2048;
const CURVES: Record<string, string> = {
  ES256: "prime256v1",
  ES384: "secp384r1",
  ES512: "secp521r1",
};

/**
 * JSON Web Tokens (RFC 7519), which hold the signed user name and the auth store's revision. They
 * are not part of the replicated state. Reads and commands reject a token that was issued at an
 * older revision.
 *
 * Verification is asynchronous, so valid tokens are cached: only the first request with a token
 * waits for it.
 */
export class JwtTokens {
  private readonly clock: Clock;
  private readonly method: string;
  private readonly ttlMs: number;
  private readonly keys: Keys;
  private readonly valid = new Map<string, { authInfo: AuthInfo; expiresMs: number }>();
  private readonly pending = new Map<string, Promise<AuthInfo | undefined>>();

  /**
   * Loads the keys for the signing method.
   * @throws Error if the method is unknown, or its key is missing or of the wrong type
   */
  constructor(clock: Clock, options: JwtOptions) {
    this.clock = clock;
    this.method = options.method;
    this.ttlMs = options.ttlMs;
    this.keys = loadKeys(options);
  }

  /**
   * Signs a token for a user.
   * @throws Error if this member has no private key
   */
  async issue({ user, revision }: AuthInfo): Promise<string> {
    if (!this.keys.signing) {
      throw new Error("auth: cannot sign tokens: --auth-token names no priv-key");
    }
    return new SignJWT({ username: user, revision })
      .setProtectedHeader({ alg: this.method, typ: "JWT" })
      .setExpirationTime(Math.floor((this.clock.now() + this.ttlMs) / 1000))
      .sign(this.keys.signing);
  }

  /** Returns the user of a token that `verify` has accepted and that has not expired since. */
  cached(token: string): AuthInfo | undefined {
    const entry = this.valid.get(token);
    return entry && entry.expiresMs > this.clock.now() ? entry.authInfo : undefined;
  }

  /**
   * Verifies a token, and resolves to its user, or to undefined if it is invalid. Concurrent calls
   * for a token share a promise, so requests keep their order.
   * @throws RpcError if too many verifications are pending
   */
  verify(token: string): Promise<AuthInfo | undefined> {
    const pending = this.pending.get(token);
    if (pending) return pending;
    if (this.pending.size >= MAX_PENDING) return Promise.reject(rpcError("tooManyRequests"));
    const result = this.verifyAndCache(token).finally(() => this.pending.delete(token));
    this.pending.set(token, result);
    return result;
  }

  private async verifyAndCache(token: string): Promise<AuthInfo | undefined> {
    try {
      // Only the configured method is accepted, so that a token cannot choose a weaker one for
      // itself.
      const options = { algorithms: [this.method], currentDate: new Date(this.clock.now()) };
      const { username, revision, exp } = (await jwtVerify(token, this.keys.verifying, options))
        .payload;
      if (typeof username !== "string" || typeof revision !== "number" || exp === undefined) {
        return undefined;
      }
      const authInfo = { user: username, revision };
      const [oldest] = this.valid.keys();
      if (oldest !== undefined && this.valid.size >= MAX_CACHED) this.valid.delete(oldest);
      this.valid.set(token, { authInfo, expiresMs: exp * 1000 });
      return authInfo;
    } catch (error) {
      if (error instanceof JOSEError) return undefined;
      throw error;
    }
  }
}

function loadKeys({ method, publicKey, privateKey }: JwtOptions): Keys {
  if (!/^((RS|PS|ES|HS)(256|384|512)|EdDSA)$/.test(method)) {
    throw new Error(`--auth-token: unknown sign-method "${method}"`);
  }
  if (method.startsWith("HS")) {
    const secret = privateKey ?? publicKey;
    if (!secret?.length) throw new Error("--auth-token: jwt needs priv-key, the secret");
    return { signing: secret, verifying: secret };
  }
  const pem = publicKey ?? privateKey;
  if (!pem) throw new Error("--auth-token: jwt needs pub-key or priv-key");
  const verifying = createPublicKey(pem);
  checkKeyType(verifying, method);
  return { signing: privateKey && createPrivateKey(privateKey), verifying };
}

/** Fails at startup for a key that jose would reject at the first request. */
function checkKeyType(
  { asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject,
  method: string,
): void {
  const needs = (key: string) => new Error(`--auth-token: sign-method ${method} needs ${key}`);
  if (method === "EdDSA") {
    if (type !== "ed25519") throw needs("an Ed25519 key");
  } else if (method.startsWith("ES")) {
    if (details?.namedCurve !== CURVES[method]) {
      throw needs(`an ECDSA key on the curve ${CURVES[method]}`);
    }
  } else if (type !== "rsa" || (details?.modulusLength ?? 0) < MIN_RSA_BITS) {
    throw needs(`an RSA key of at least ${MIN_RSA_BITS} bits`);
  }
}
