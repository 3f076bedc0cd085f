import type { IncomingMessage } from "node:http";
import { type ApiClient, createAuthenticator, createAuthorizer, type User } from "@flotilla/client";
import type { BaseDeps } from "@flotilla/process";
import type { KubeletConfig } from "../config.ts";
import { formatError } from "../errors.ts";
import { buildNodeAttributes, type NodeAttributes } from "./attributes.ts";
import { HttpError } from "./http.ts";

/**
 * Authenticates and authorizes a request.
 * @throws HttpError if either fails
 */
export type AuthFilter = (request: IncomingMessage, path: string) => Promise<void>;

export function createAuthFilter(
  { clock, log, client }: BaseDeps & { client: ApiClient | undefined },
  { nodeName, server }: Pick<KubeletConfig, "nodeName" | "server">,
): AuthFilter {
  const authenticate = createAuthenticator(clock, client, server.authentication);
  const review = createAuthorizer(clock, client, server.authorization);

  const authorize = async (
    user: User,
    { verb, subresources }: NodeAttributes,
  ): Promise<boolean> => {
    for (const subresource of subresources) {
      const resourceAttributes = {
        verb,
        version: "v1",
        resource: "nodes",
        subresource,
        name: nodeName,
      };
      if (await review(user, { resourceAttributes })) return true;
    }
    return false;
  };

  return async (request, path) => {
    const user = await authenticate(request).catch((error) => {
      log.warn("could not authenticate a request", { error: formatError(error) });
      return undefined;
    });
    if (!user) throw new HttpError(401, "Unauthorized");

    const attributes = buildNodeAttributes(request.method ?? "GET", path);
    const allowed = await authorize(user, attributes).catch((error) => {
      log.warn("could not authorize a request", { user: user.name, error: formatError(error) });
      throw new HttpError(500, `Authorization error (${describe(user, attributes)})`, {
        cause: error,
      });
    });
    if (!allowed) throw new HttpError(403, `Forbidden (${describe(user, attributes)})`);
  };
}

const describe = (user: User, { verb, subresources }: NodeAttributes): string =>
  `user=${user.name}, verb=${verb}, resource=nodes, subresource(s)=[${subresources.join(" ")}]`;
