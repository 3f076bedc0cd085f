/**
 * Impersonation: with Impersonate-* headers, a caller acts as another user. One of these verbs in
 * the caller's roles must allow it. They are tried in this order:
 *
 *   verb                             whom the caller may act as        what the caller may do then
 *   impersonate:associated-node      the node on which its pod runs    verbs impersonate-on:associated-node:get …
 *   impersonate:arbitrary-node       nodes by name                     verbs impersonate-on:arbitrary-node:get …
 *   impersonate:serviceaccount       service accounts                  verbs impersonate-on:serviceaccount:get …
 *   impersonate:user-info            other users, groups, UIDs, extra  verbs impersonate-on:user-info:get …
 *   impersonate                      anybody                           all that the other user may do
 *
 * The first four are constrained impersonation (KEP-5284). The last one is the original,
 * unconstrained form.
 */
import { type ApiError, apiError } from "@flotilla/api";
import type { Attributes, Authorizer } from "../authz/authorizer.ts";
import type { User } from "../request/call.ts";
import { ANONYMOUS, AUTHENTICATED, UNAUTHENTICATED } from "./authenticator.ts";
import {
  authorizeIdentity,
  type ImpersonationRequest,
  parseNodeName,
  parseServiceAccountName,
  requireAllowed,
} from "./impersonated-identity.ts";

export interface Impersonated {
  user: User;
  /** The verb that allowed the impersonation, if it is one of the constrained ones. */
  constraint?: string;
}

const NODE_NAME = "authentication.kubernetes.io/node-name";

const hasOnlyName = ({ uid, groups, extra }: ImpersonationRequest): boolean =>
  !uid && groups.length === 0 && Object.keys(extra).length === 0;

/** The constrained modes. Each function reports whether its mode applies to the requested user. */
const CONSTRAINED: Record<string, (requested: ImpersonationRequest, caller: User) => boolean> = {
  "associated-node": (requested, { name, extra }) =>
    hasOnlyName(requested) &&
    parseServiceAccountName(name) !== undefined &&
    extra?.[NODE_NAME]?.join() === (parseNodeName(requested.user) ?? null),
  "arbitrary-node": (requested) =>
    hasOnlyName(requested) && parseNodeName(requested.user) !== undefined,
  serviceaccount: (requested) =>
    hasOnlyName(requested) && parseServiceAccountName(requested.user) !== undefined,
  "user-info": ({ user }) =>
    parseNodeName(user) === undefined && parseServiceAccountName(user) === undefined,
};

/**
 * Returns the user that the Impersonate-* headers name, if the caller may act as that user in this
 * request.
 * @throws ApiError Forbidden with the reason why the first mode that applies doesn't allow it.
 * @throws ApiError BadRequest if the headers name no user.
 */
export function impersonate(
  authorizer: Authorizer,
  request: Attributes,
  requested: ImpersonationRequest,
): Impersonated {
  if (requested.user === "") throw missingUserError(requested);
  const { user: caller } = request;
  let firstError: unknown;
  for (const [mode, isFor] of Object.entries(CONSTRAINED)) {
    if (!isFor(requested, caller)) continue;
    const verb = `impersonate:${mode}`;
    try {
      requireAllowed(authorizer, { ...request, verb: `impersonate-on:${mode}:${request.verb}` });
      authorizeIdentity(authorizer, caller, verb, requested);
      return { user: buildImpersonatedUser(requested, { constrained: true }), constraint: verb };
    } catch (error) {
      firstError ??= error;
    }
  }
  try {
    authorizeIdentity(authorizer, caller, "impersonate", requested);
  } catch (error) {
    throw firstError ?? error;
  }
  return { user: buildImpersonatedUser(requested, { constrained: false }) };
}

/**
 * Returns the impersonated user with its implicit groups. Nodes only get theirs in the constrained
 * modes.
 */
function buildImpersonatedUser(
  requested: ImpersonationRequest,
  { constrained }: { constrained: boolean },
): User {
  const { user: name, uid, extra } = requested;
  const groups = [...requested.groups];
  const account = parseServiceAccountName(name);
  if (account && groups.length === 0) {
    groups.push("system:serviceaccounts", `system:serviceaccounts:${account.namespace}`);
  }
  if (constrained && parseNodeName(name)) groups.push("system:nodes");
  if (name === ANONYMOUS.name) {
    if (!groups.includes(UNAUTHENTICATED)) groups.push(UNAUTHENTICATED);
  } else if (!groups.includes(AUTHENTICATED) && !groups.includes(UNAUTHENTICATED)) {
    groups.push(AUTHENTICATED);
  }
  return { name, groups, extra, ...(uid ? { uid } : {}) };
}

/**
 * Returns the error for impersonating groups, a UID or extra fields without a user; upstream prints
 * Go's value.
 */
function missingUserError({ groups, uid = "", extra }: ImpersonationRequest): ApiError {
  const list = (values: readonly string[]) =>
    `[]string{${values.map((value) => JSON.stringify(value)).join(", ")}}`;
  const entries = Object.entries(extra).map(
    ([key, values]) => `${JSON.stringify(key)}:${list(values)}`,
  );
  const parts = [
    `Name:"", UID:${JSON.stringify(uid)}`,
    `Groups:${groups.length > 0 ? list(groups) : "[]string(nil)"}`,
    `Extra:map[string][]string${entries.length > 0 ? `{${entries.join(", ")}}` : "(nil)"}`,
  ];
  return apiError(
    "BadRequest",
    `requested &user.DefaultInfo{${parts.join(", ")}} without impersonating a user name`,
  );
}
