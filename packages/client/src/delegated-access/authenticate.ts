import { createHash } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { TLSSocket } from "node:tls";
import { type TokenReview, TokenReviews } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient } from "../client.ts";
import { ResponseCache } from "./response-cache.ts";

export interface AuthenticationConfig {
  /**
   * Whether requests without certificate and token count as the user system:anonymous. Otherwise
   * they are unauthenticated.
   */
  anonymous: boolean;
  /**
   * Whether bearer tokens are checked with the API server (TokenReview), and how long its responses
   * are cached.
   */
  webhook: { enabled: boolean; cacheTTLMs: number };
}

export interface User {
  name: string;
  uid?: string;
  groups: string[];
  extra?: Record<string, string[]>;
}

const ANONYMOUS: User = { name: "system:anonymous", groups: ["system:unauthenticated"] };
const AUTHENTICATED = "system:authenticated";

/**
 * Authenticates requests by client certificate, or else by a bearer token that the API server
 * knows. The returned function resolves to undefined for unknown users.
 */
export function createAuthenticator(
  clock: Clock,
  client: ApiClient | undefined,
  config: AuthenticationConfig,
): (request: IncomingMessage) => Promise<User | undefined> {
  const reviews = new ResponseCache<User | undefined>(clock, () => config.webhook.cacheTTLMs);

  const review = async (client: ApiClient, token: string): Promise<User | undefined> => {
    const request = {
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenReview",
      metadata: {},
      spec: { token },
    } as TokenReview;
    const { status } = await client.create(TokenReviews, request);
    if (!status?.authenticated || !status.user?.username) return undefined;
    const { username: name, uid, groups = [], extra } = status.user;
    return { name, uid, groups, extra };
  };

  return async (request) => {
    const known = certificateUser(request.socket as TLSSocket);
    if (known) return known;

    const token = /^bearer +(.+)$/i.exec(request.headers.authorization ?? "")?.[1];
    if (token && client && config.webhook.enabled) {
      const user = await reviews.get(createHash("sha256").update(token).digest("base64"), () =>
        review(client, token),
      );
      if (user) return user;
    }

    return config.anonymous && !token && !badCertificate(request.socket as TLSSocket)
      ? ANONYMOUS
      : undefined;
  };
}

/** Returns the user in the subject of a client certificate signed by a CA from --client-ca-file. */
function certificateUser(socket: TLSSocket): User | undefined {
  if (!socket.authorized) return undefined;
  const { CN, O } = (socket.getPeerCertificate().subject ?? {}) as {
    CN?: string | string[];
    O?: string | string[];
  };
  const [name] = [CN ?? []].flat();
  return name ? { name, groups: [...[O ?? []].flat(), AUTHENTICATED] } : undefined;
}

/**
 * Returns whether the client sent a certificate that fails verification. Such a request is
 * rejected, not treated as anonymous.
 */
const badCertificate = (socket: TLSSocket): boolean =>
  socket.authorized === false && Object.keys(socket.getPeerCertificate() ?? {}).length > 0;
