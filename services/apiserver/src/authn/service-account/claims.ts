import { type Random, uuid } from "@flotilla/base";

/** The issuer of the older tokens, which are kept in Secrets and never expire. */
export const LEGACY_ISSUER = "kubernetes/serviceaccount";

export interface Reference {
  name: string;
  uid?: string;
}

/** The claims of a token. Times are in seconds since 1970. */
export interface Claims {
  iss: string;
  sub: string;
  aud?: string[] | string;
  exp?: number;
  nbf?: number;
  iat?: number;
  jti?: string;
  "kubernetes.io"?: BoundClaims;
  [legacy: `kubernetes.io/serviceaccount/${string}`]: string | undefined;
}

/** The objects that a token is bound to. It is only valid while they exist. */
export interface BoundClaims {
  namespace: string;
  serviceaccount: Reference;
  pod?: Reference;
  secret?: Reference;
  node?: Reference;
  /**
   * The time from which the client should have replaced the token, although it is still accepted.
   */
  warnafter?: number;
}

export interface TokenSpec {
  namespace: string;
  serviceAccount: Reference;
  audiences: string[];
  expirationSeconds: number;
  /** When the client should replace the token, if that is before it expires. */
  warnAfterSeconds?: number | undefined;
  pod?: Reference | undefined;
  secret?: Reference | undefined;
  node?: Reference | undefined;
}

export function buildClaims(
  spec: TokenSpec,
  issuer: string,
  nowMs: number,
  random: Random,
): Claims & { jti: string } {
  const now = Math.floor(nowMs / 1000);
  const { namespace, serviceAccount, pod, secret, node, warnAfterSeconds } = spec;
  return {
    aud: spec.audiences,
    exp: now + spec.expirationSeconds,
    iat: now,
    iss: issuer,
    jti: uuid(random),
    "kubernetes.io": {
      namespace,
      ...(node ? { node } : {}),
      ...(pod ? { pod } : {}),
      ...(secret ? { secret } : {}),
      serviceaccount: serviceAccount,
      ...(warnAfterSeconds === undefined ? {} : { warnafter: now + warnAfterSeconds }),
    },
    nbf: now,
    sub: `system:serviceaccount:${namespace}:${serviceAccount.name}`,
  };
}
