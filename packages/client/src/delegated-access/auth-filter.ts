import type { IncomingMessage } from "node:http";
import { apiError } from "@flotilla/api";
import type { Clock, Logger } from "@flotilla/base";
import type { ApiClient } from "../client.ts";
import { createAuthenticator } from "./authenticate.ts";
import { createAuthorizer } from "./authorize.ts";

/**
 * Cache TTL for TokenReview and SubjectAccessReview results, as upstream
 * (apiserver/pkg/server/options).
 */
const TTL_MS = 10_000;

export interface AuthFilterClients {
  /**
   * Client that checks tokens (--authentication-kubeconfig). If undefined, no token is accepted.
   */
  authentication: ApiClient | undefined;
  /**
   * Client that checks permissions (--authorization-kubeconfig). If undefined, only administrators
   * have access.
   */
  authorization: ApiClient | undefined;
}

/** @returns the 401 or 403 response, or undefined if the request is allowed */
export type AuthFilter = (
  request: IncomingMessage,
  path: string,
) => Promise<{ code: number; body: object } | undefined>;

/**
 * Creates a filter that delegates authentication and authorization for a component's HTTP
 * endpoints, such as /metrics, as upstream: users authenticate with a client certificate or token,
 * and the API server authorizes them.
 */
export function createAuthFilter(
  { clock, log }: { clock: Clock; log: Logger },
  { authentication, authorization }: AuthFilterClients,
): AuthFilter {
  const authenticate = createAuthenticator(clock, authentication, {
    anonymous: true,
    webhook: { enabled: true, cacheTTLMs: TTL_MS },
  });
  const authorize = createAuthorizer(clock, authorization, {
    mode: "Webhook",
    authorizedTTLMs: TTL_MS,
    unauthorizedTTLMs: TTL_MS,
  });

  const failed = (error: Error) => {
    log.warn("delegated authentication or authorization failed", { error: error.message });
    return undefined;
  };

  return async (request, path) => {
    const user = await authenticate(request).catch(failed);
    if (!user) return rejection("Unauthorized", "Unauthorized");
    const verb = (request.method ?? "GET").toLowerCase();
    const allowed = await authorize(user, { nonResourceAttributes: { verb, path } }).catch(failed);
    return allowed
      ? undefined
      : rejection(
          "Forbidden",
          `forbidden: User ${JSON.stringify(user.name)} cannot ${verb} path ${JSON.stringify(path)}`,
        );
  };
}

function rejection(
  reason: "Unauthorized" | "Forbidden",
  message: string,
): { code: number; body: object } {
  const { status } = apiError(reason, message);
  return { code: status.code, body: status };
}
