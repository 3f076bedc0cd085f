import type { IncomingMessage } from "node:http";
import { apiError } from "@flotilla/api";
import type { Clock, Logger } from "@flotilla/base";
import type { ApiClient } from "../client.ts";
import { createAuthenticator } from "./authenticate.ts";
import { createAuthorizer } from "./authorize.ts";

/** Answers about tokens and permissions are cached this long, as upstream (apiserver/pkg/server/options). */
const TTL_MS = 10_000;

export interface PageAccessClients {
  /** Client that checks tokens (--authentication-kubeconfig). If undefined, no token is accepted. */
  authentication: ApiClient | undefined;
  /** Client that checks permissions (--authorization-kubeconfig). If undefined, only administrators have access. */
  authorization: ApiClient | undefined;
}

/** @returns the response that refuses the request, or undefined if it is allowed */
export type PageAccess = (request: IncomingMessage, path: string) => Promise<{ code: number; body: object } | undefined>;

/**
 * Checks who may read a component's HTTP pages, such as /metrics, as upstream's components do: users prove their identity with a
 * client certificate or token, and the API server decides whether they have access.
 */
export function createPageAccess(
  { clock, log }: { clock: Clock; log: Logger },
  { authentication, authorization }: PageAccessClients,
): PageAccess {
  const authenticate = createAuthenticator(clock, authentication, {
    anonymous: true,
    webhook: { enabled: true, cacheTTL_ms: TTL_MS },
  });
  const authorize = createAuthorizer(clock, authorization, { mode: "Webhook", authorizedTTL_ms: TTL_MS, unauthorizedTTL_ms: TTL_MS });
  const failed = (error: Error) => {
    log.warn("could not ask who may read a page", { error: error.message });
    return undefined;
  };
  return async (request, path) => {
    const user = await authenticate(request).catch(failed);
    if (!user) return refusal("Unauthorized", "Unauthorized");
    const verb = (request.method ?? "GET").toLowerCase();
    const allowed = await authorize(user, { nonResourceAttributes: { verb, path } }).catch(failed);
    return allowed
      ? undefined
      : refusal("Forbidden", `forbidden: User ${JSON.stringify(user.name)} cannot ${verb} path ${JSON.stringify(path)}`);
  };
}

function refusal(reason: "Unauthorized" | "Forbidden", message: string): { code: number; body: object } {
  const { status } = apiError(reason, message);
  return { code: status.code, body: status };
}
