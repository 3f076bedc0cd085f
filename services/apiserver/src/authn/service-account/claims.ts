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
  /** From this time on, the client should have replaced the token. It is still accepted. */
  warnafter?: number;
}

export interface TokenSpec {
  namespace: string;
  serviceAccount: Reference;
  audiences: string[];
  expiration_seconds: number;
  /** When the client should replace the token, if that is before it expires. */
  warnAfter_seconds?: number | undefined;
  pod?: Reference | undefined;
  secret?: Reference | undefined;
  node?: Reference | undefined;
}

export function claimsOf(spec: TokenSpec, issuer: string, now_ms: number, random: Random): Claims & { jti: string } {
  const now = Math.floor(now_ms / 1000);
  const { namespace, serviceAccount, pod, secret, node, warnAfter_seconds } = spec;
  return {
    aud: spec.audiences,
    exp: now + spec.expiration_seconds,
    iat: now,
    iss: issuer,
    jti: uuid(random),
    "kubernetes.io": {
      namespace,
      ...(node ? { node } : {}),
      ...(pod ? { pod } : {}),
      ...(secret ? { secret } : {}),
      serviceaccount: serviceAccount,
      ...(warnAfter_seconds === undefined ? {} : { warnafter: now + warnAfter_seconds }),
    },
    nbf: now,
    sub: `system:serviceaccount:${namespace}:${serviceAccount.name}`,
  };
}
