import { type SubjectAccessReview, SubjectAccessReviews } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient } from "../client.ts";
import type { User } from "./authenticate.ts";
import { ResponseCache } from "./response-cache.ts";

/** Members of this group are always authorized, even without a client for the API server. */
const ADMINISTRATORS = "system:masters";

export interface AuthorizationConfig {
  /** With "Webhook", the API server decides (SubjectAccessReview). */
  mode: "AlwaysAllow" | "Webhook";
  authorizedTTLMs: number;
  unauthorizedTTLMs: number;
}

/** The action that a user wants to perform, as in a SubjectAccessReview. */
export type Attributes = Pick<
  SubjectAccessReview["spec"],
  "resourceAttributes" | "nonResourceAttributes"
>;

/**
 * Returns a function that checks whether a user may perform an action. Without a client, only
 * system:masters is authorized. The function throws an Error if the SubjectAccessReview request
 * fails.
 */
export function createAuthorizer(
  clock: Clock,
  client: ApiClient | undefined,
  config: AuthorizationConfig,
): (user: User, attributes: Attributes) => Promise<boolean> {
  const reviews = new ResponseCache<boolean>(clock, (allowed) =>
    allowed ? config.authorizedTTLMs : config.unauthorizedTTLMs,
  );
  const review = async (
    client: ApiClient,
    { name, uid, groups, extra }: User,
    attributes: Attributes,
  ): Promise<boolean> => {
    const spec = { user: name, uid, groups, extra, ...attributes };
    const request = {
      apiVersion: "authorization.k8s.io/v1",
      kind: "SubjectAccessReview",
      metadata: {},
      spec,
    } as SubjectAccessReview;
    return (await client.create(SubjectAccessReviews, request)).status?.allowed === true;
  };
  return async (user, attributes) => {
    if (config.mode === "AlwaysAllow") return true;
    if (!client) return user.groups.includes(ADMINISTRATORS);
    return reviews.get(JSON.stringify([user, attributes]), () => review(client, user, attributes));
  };
}
