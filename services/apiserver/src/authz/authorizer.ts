import type { User } from "../request/call.ts";

/** The attributes of a request to authorize, as in upstream's authorizer.Attributes. */
export interface Attributes {
  user: User;
  verb: string;
  /** This field and those up to `name` describe requests for resources. */
  group: string;
  version: string;
  resource: string;
  subresource: string;
  namespace: string;
  name: string;
  /** Path of the request. It only counts for requests that aren't for resources. */
  path: string;
  isResource: boolean;
  /** Field selector of a list, watch or deletecollection, as the client has sent it. */
  fieldSelector?: string | undefined;
}

export type Decision =
  { allowed: true; reason: string } | { allowed: false; denied: boolean; reason: string };

export interface PolicyRule {
  verbs?: string[];
  apiGroups?: string[];
  resources?: string[];
  resourceNames?: string[];
  nonResourceURLs?: string[];
}

export interface Authorizer {
  authorize(attributes: Attributes): Decision;
  /**
   * Returns all rules that apply to a user in a namespace, for SelfSubjectRulesReview and for
   * checks against escalation.
   */
  rulesFor(user: User, namespace: string): PolicyRule[];
  /** Returns the errors that may make the result of `rulesFor` incomplete. */
  listProblems?(user: User, namespace: string): string[];
}

export const NO_OPINION: Decision = { allowed: false, denied: false, reason: "" };
export const PRIVILEGED_GROUP = "system:masters";

/**
 * Combines authorization modes (--authorization-mode). The first one in their order that allows or
 * denies decides.
 */
export function unionAuthorizer(modes: readonly Authorizer[]): Authorizer {
  return {
    authorize(attributes) {
      if (attributes.user.groups.includes(PRIVILEGED_GROUP)) return { allowed: true, reason: "" };
      const reasons: string[] = [];
      for (const mode of modes) {
        const decision = mode.authorize(attributes);
        if (decision.allowed || decision.denied) return decision;
        if (decision.reason !== "") reasons.push(decision.reason);
      }
      return { allowed: false, denied: false, reason: reasons.join("\n") };
    },
    rulesFor(user, namespace) {
      const rules = modes.flatMap((mode) => mode.rulesFor(user, namespace));
      if (!user.groups.includes(PRIVILEGED_GROUP)) return rules;

      // The rules of the role cluster-admin are omitted, since it is bound to this group and allows
      // the same once more.
      return [
        ...ALL_RULES,
        ...rules.filter(
          ({ resources, nonResourceURLs }) => !(resources ?? nonResourceURLs ?? []).includes("*"),
        ),
      ];
    },
    listProblems: (user, namespace) =>
      modes.flatMap((mode) => mode.listProblems?.(user, namespace) ?? []),
  };
}

/** Every permission there is. */
export const ALL_RULES: PolicyRule[] = [
  { verbs: ["*"], apiGroups: ["*"], resources: ["*"] },
  { verbs: ["*"], nonResourceURLs: ["*"] },
];

export const alwaysAllow: Authorizer = {
  authorize: () => ({ allowed: true, reason: "" }),
  rulesFor: () => ALL_RULES,
};

export const alwaysDeny: Authorizer = {
  authorize: () => ({ allowed: false, denied: false, reason: "Everything is forbidden." }),
  rulesFor: () => [],
};
