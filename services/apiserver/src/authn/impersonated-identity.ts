import { dns1123LabelErrors, dns1123SubdomainErrors, FieldErrors } from "@flotilla/api";
import { validateDomainPath } from "@flotilla/api/validation/common.ts";
import { isNonEmpty } from "@flotilla/base";
import { buildCheckAttributes } from "../authz/attributes.ts";
import { type Attributes, type Authorizer, PRIVILEGED_GROUP } from "../authz/authorizer.ts";
import type { Credentials, User } from "../request/call.ts";
import { accessDenied } from "../request/errors.ts";

export type ImpersonationRequest = NonNullable<Credentials["impersonate"]>;

const GROUP = "authentication.k8s.io";
/**
 * In the constrained modes, one permission for "*" is enough for this many groups or extra values.
 */
const WILDCARD_THRESHOLD = 4;

/**
 * Returns the service account with this user name, or undefined if the name doesn't belong to a
 * service account.
 */
export function parseServiceAccountName(
  user: string,
): { namespace: string; name: string } | undefined {
  const [, namespace = "", name = ""] = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user) ?? [];
  return dns1123LabelErrors(namespace).length === 0 && dns1123SubdomainErrors(name).length === 0
    ? { namespace, name }
    : undefined;
}

export function parseNodeName(user: string): string | undefined {
  const name = /^system:node:(.+)$/.exec(user)?.[1];
  return name && dns1123SubdomainErrors(name).length === 0 ? name : undefined;
}

/**
 * Checks that the authorizer allows an action.
 * @throws ApiError Forbidden
 */
export function requireAllowed(authorizer: Authorizer, attributes: Attributes): void {
  const decision = authorizer.authorize(attributes);
  if (!decision.allowed) throw accessDenied(attributes.user, attributes, decision.reason);
}

type Target = Parameters<typeof buildCheckAttributes>[2];

/**
 * Authorizes the caller for each attribute of the impersonated user: name, UID, groups and extra
 * fields.
 * @param verb the verb of the mode. All but "impersonate" are constrained
 * @throws ApiError Forbidden
 */
export function authorizeIdentity(
  authorizer: Authorizer,
  caller: User,
  verb: string,
  { user, uid, groups, extra }: ImpersonationRequest,
): void {
  const constrained = verb !== "impersonate";
  const group = constrained ? GROUP : "";
  const check = (target: Target) =>
    requireAllowed(authorizer, buildCheckAttributes(caller, verb, target));
  const forbid = (target: Target, why: string) =>
    accessDenied(caller, buildCheckAttributes(caller, verb, target), why);
  const allowsWildcard = (count: number, target: Target) =>
    constrained &&
    count >= WILDCARD_THRESHOLD &&
    authorizer.authorize(buildCheckAttributes(caller, verb, { ...target, name: "*" })).allowed;

  const account = parseServiceAccountName(user);
  const node = constrained ? parseNodeName(user) : undefined;
  if (account) {
    check({ group, resource: "serviceaccounts", ...account });
  } else if (node) {
    check({ group, resource: "nodes", name: verb === "impersonate:associated-node" ? "*" : node });
  } else {
    check({ group, resource: "users", name: user });
  }
  if (uid) check({ group: GROUP, resource: "uids", name: uid });

  const inGroups: Target = { group, resource: "groups" };
  for (const name of constrained ? groups : []) {
    const never = name === "" ? "empty string" : name === PRIVILEGED_GROUP ? name : undefined;
    if (never) {
      throw forbid({ ...inGroups, name }, `impersonating the ${never} group is not allowed`);
    }
  }
  if (!allowsWildcard(groups.length, inGroups)) {
    for (const name of groups) check({ ...inGroups, name });
  }

  const fields = Object.entries(extra);
  const inExtra: Target = { group: GROUP, resource: "userextras" };
  for (const [key, values] of constrained ? fields : []) {
    const problem = extraProblem(key, values);
    if (problem) throw forbid(inExtra, problem);
  }
  const size = Math.max(fields.length, fields.flatMap(([, values]) => values).length);
  if (allowsWildcard(size, { ...inExtra, subresource: "*" })) return;
  for (const [key, values] of fields) {
    for (const name of values) check({ ...inExtra, subresource: key, name });
  }
}

/** Returns why an extra field can't be impersonated in the constrained modes. */
function extraProblem(key: string, values: readonly string[]): string | undefined {
  if (key === "") return "impersonating the empty string key in extra is not allowed";
  const errors = new FieldErrors();
  validateDomainPath(key, "extra.key", errors);
  if (isNonEmpty(errors.list)) {
    return `impersonating an invalid key in extra is not allowed: extra.key: ${errors.list[0].message}`;
  }
  if (values.length === 0) return "impersonating empty values in extra is not allowed";
  return values.includes("")
    ? "impersonating the empty string value in extra is not allowed"
    : undefined;
}
