import { apiError } from "@flotilla/api";
import { type Clock, rfc3339 } from "@flotilla/base";
import type { Call, ClientCertificate, User } from "../request/call.ts";
import { cacheTokens } from "./token-cache.ts";

export const AUTHENTICATED = "system:authenticated";
export const UNAUTHENTICATED = "system:unauthenticated";
export const ANONYMOUS: User = { name: "system:anonymous", groups: [UNAUTHENTICATED] };

/** The user of a token, and the requested audiences for which the token is valid. */
export interface TokenUser {
  user: User;
  audiences: readonly string[];
}

/** The request fields that an authenticator may write to: audit annotations and client warnings. */
export interface AuthenticationOutput extends Pick<Call, "annotations" | "warnings"> {
  /** Takes the reason why a token was rejected, for the log. It must not depend on the token. */
  reject?(reason: string): void;
}

/**
 * Authenticates one kind of token. Returns undefined if it doesn't accept the token, so that the
 * next authenticator is tried.
 */
export type TokenAuthenticator = (
  token: string,
  audiences: readonly string[],
  output: AuthenticationOutput,
) => Promise<TokenUser | undefined>;

/** Adapts an authenticator for audience-agnostic tokens. They are valid for the API audiences. */
export function forAudiences(
  authenticate: (token: string) => Promise<User | undefined>,
  apiAudiences: readonly string[],
): TokenAuthenticator {
  return async (token, requested) => {
    const audiences = requested.filter((audience) => apiAudiences.includes(audience));
    const user = audiences.length > 0 ? await authenticate(token) : undefined;
    return user && { user, audiences };
  };
}

export interface Authenticator {
  /**
   * Authenticates the sender of a request. Some paths may need no credentials.
   * @throws ApiError Unauthorized
   */
  authenticate(call: Pick<Call, "credentials" | "info"> & AuthenticationOutput): Promise<User>;
  /**
   * Authenticates a single token, as for a TokenReview. `audiences` defaults to the API audiences.
   * Returns undefined if no authenticator accepts the token.
   */
  token(
    token: string,
    output: AuthenticationOutput,
    audiences?: readonly string[],
  ): Promise<TokenUser | undefined>;
}

interface AuthenticatorSettings {
  clock: Clock;
  /** Logs why a request was rejected. The client is only told "Unauthorized". */
  logRejection(reason: string): void;
  /** Returns whether anonymous requests to this path are allowed. */
  allowsAnonymous(path: string): boolean;
  audiences: readonly string[];
  frontProxies: readonly string[];
}

/**
 * Creates an authenticator that tries a front proxy's headers, then the client certificate, then
 * the bearer token. A caller without any of them is anonymous, if that is allowed.
 */
export function createAuthenticator(
  tokens: readonly TokenAuthenticator[],
  {
    clock,
    logRejection,
    allowsAnonymous,
    audiences: apiAudiences,
    frontProxies,
  }: AuthenticatorSettings,
): Authenticator {
  const authenticateToken = cacheTokens(clock, async (text, audiences, output) => {
    for (const authenticator of tokens) {
      const found = await authenticator(text, audiences, output);
      if (found) {
        return { ...found, user: { ...found.user, groups: [...found.user.groups, AUTHENTICATED] } };
      }
    }
    return undefined;
  });

  return {
    token: (text, output, audiences = apiAudiences) => authenticateToken(text, audiences, output),
    async authenticate(call) {
      const { certificate, bearerToken, frontProxy, badCertificate } = call.credentials;
      const reasons: string[] = [];

      // A connection may outlive its certificate, so the date is checked for each request.
      const notAfterMs = frontProxy?.notAfterMs ?? certificate?.notAfterMs;
      if (notAfterMs !== undefined && clock.now() > notAfterMs) {
        reasons.push(
          `x509: certificate has expired or is not yet valid: after ${rfc3339(notAfterMs)}`,
        );
      } else if (
        frontProxy &&
        (frontProxies.length === 0 || frontProxies.includes(frontProxy.commonName))
      ) {
        return withAuthenticatedGroup(frontProxy.user);
      } else if (certificate) {
        return getCertificateUser(certificate);
      }

      if (bearerToken !== undefined) {
        reasons.push("invalid bearer token");
        const { annotations, warnings } = call;
        const output = { annotations, warnings, reject: (reason: string) => reasons.push(reason) };
        const found = await authenticateToken(bearerToken, apiAudiences, output);
        if (found) return found.user;
      }

      if (reasons.length > 0) logRejection(reasons.join(", "));
      if (reasons.length > 0 || badCertificate || !allowsAnonymous(call.info.path)) {
        throw unauthorized();
      }
      return ANONYMOUS;
    },
  };
}

/**
 * Returns the user with the group of authenticated users added. Anonymous and unauthenticated users
 * are returned unchanged.
 */
function withAuthenticatedGroup(user: User): User {
  if (
    user.groups.includes(AUTHENTICATED) ||
    user.groups.includes(UNAUTHENTICATED) ||
    user.name === ANONYMOUS.name
  ) {
    return user;
  }
  return { ...user, groups: [...user.groups, AUTHENTICATED] };
}

const users = new WeakMap<ClientCertificate, User>();

/**
 * Returns the user of a client certificate. It is cached, since all requests on a connection share
 * the certificate.
 */
function getCertificateUser(certificate: ClientCertificate): User {
  let user = users.get(certificate);
  if (!user) {
    user = describe(certificate);
    users.set(certificate, user);
  }
  return user;
}

const describe = ({ commonName, organizations, uid, fingerprint }: ClientCertificate): User => ({
  name: commonName,
  ...(uid ? { uid } : {}),
  groups: [...organizations, AUTHENTICATED],
  extra: { "authentication.kubernetes.io/credential-id": [`X509SHA256=${fingerprint}`] },
});

export const unauthorized = () => apiError("Unauthorized", "Unauthorized");
