import {
  apiError,
  checkIdentity,
  decodeBody,
  FieldErrors,
  invalidError,
  type KubeObject,
  type ResourceDefinition,
  removeSystemFields,
  trackManagedFields,
} from "@flotilla/api";
import { hasLength, rfc3339 } from "@flotilla/base";
import type { Authenticator } from "../authn/authenticator.ts";
import type { Attributes, Authorizer } from "../authz/authorizer.ts";
import { NO_LIST } from "../authz/node.ts";
import type { ServerContext } from "../registry/context.ts";
import type { Operation } from "../registry/dispatch.ts";
import { writeOptions } from "../registry/options.ts";
import { getDecodeOptions } from "../registry/writes/create.ts";
import { dedupOwners } from "../registry/writes/owners.ts";
import type { Call, User } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import {
  type AccessSpec,
  checkLocal,
  checkMetadata,
  checkSubjectAndTarget,
  checkTarget,
  selectorProblems,
} from "./access-spec.ts";
import { admitUnstored } from "./admit.ts";

const AUTHORIZATION = "authorization.k8s.io";
const AUTHENTICATION = "authentication.k8s.io";

/**
 * Returns the token, access and rules review operations. Reviews aren't stored; the result is in
 * the status of the response.
 */
export function reviews(
  authorizer: Authorizer,
  authenticator: Authenticator,
): [string, Operation][] {
  const access = (
    getUser: (call: Call, spec: AccessSpec) => User,
    checkSpec: (spec: AccessSpec, errors: FieldErrors) => void,
  ): Operation =>
    review(
      (call, object) => ({
        ...object,
        status: accessStatus(authorizer, getUser(call, getSpec(object)), getSpec(object)),
      }),
      (call, object, def) => {
        const errors = new FieldErrors();
        checkSpec(getSpec(object), errors);
        checkMetadata(object, def.namespaced, errors);
        if (def.namespaced) checkLocal(getSpec(object), call.info.namespace, errors);
        if (!errors.empty) throw invalidError(AUTHORIZATION, "", "", errors);
      },
    );

  const caller = (call: Call) => call.user;
  const named = (_call: Call, { user = "", groups = [], uid, extra }: AccessSpec): User => ({
    name: user,
    groups,
    ...(uid ? { uid } : {}),
    ...(extra ? { extra } : {}),
  });

  return [
    [`${AUTHORIZATION}/selfsubjectaccessreviews:create`, access(caller, checkTarget)],
    [`${AUTHORIZATION}/subjectaccessreviews:create`, access(named, checkSubjectAndTarget)],
    [`${AUTHORIZATION}/localsubjectaccessreviews:create`, access(named, checkSubjectAndTarget)],
    [
      `${AUTHORIZATION}/selfsubjectrulesreviews:create`,
      review(
        (call, object) => ({
          ...emptyReview(object),
          spec: {},
          status: rulesStatus(authorizer, call.user, object),
        }),
        requiring("namespace", "no namespace on request"),
      ),
    ],
    [
      `${AUTHENTICATION}/selfsubjectreviews:create`,
      review((call, object) => ({
        ...emptyReview(object),
        metadata: { creationTimestamp: rfc3339(call.nowMs) },
        status: { userInfo: userInfo(call.user) },
      })),
    ],
    [
      `${AUTHENTICATION}/tokenreviews:create`,
      review(
        (call, object) => tokenStatus(authenticator, call, object),
        requiring("token", "token is required for TokenReview in authentication"),
      ),
    ],
  ];
}

/** Returns an empty object of the same kind. Self reviews don't echo the request. */
const emptyReview = ({ apiVersion, kind }: KubeObject): KubeObject =>
  ({ apiVersion, kind, metadata: {} }) as KubeObject;

const getSpec = (object: KubeObject) => (object["spec"] ?? {}) as AccessSpec;

/** Throws an ApiError if a review is invalid. */
type Check = (call: Call, object: KubeObject, def: ResourceDefinition) => void;

const requiring =
  (field: string, message: string): Check =>
  (_call, object) => {
    if (!(object["spec"] as Record<string, unknown> | undefined)?.[field]) {
      throw apiError("BadRequest", message);
    }
  };

/**
 * Creates the operation that answers a review. Webhooks may mutate or reject the review, but never
 * see its result.
 */
function review(
  evaluate: (call: Call, object: KubeObject) => KubeObject | Promise<KubeObject>,
  check?: Check,
): Operation {
  return async (ctx: ServerContext, call: Call, def: ResourceDefinition): Promise<Reply> => {
    const options = writeOptions(call);
    const { object, warnings } = decodeBody(
      def,
      await call.body(),
      getDecodeOptions(call, options),
    );
    call.warnings.push(...warnings);
    checkIdentity(def, object, { namespace: call.info.namespace });
    removeSystemFields(object.metadata);
    dedupOwners(object, call.warnings, { afterAdmission: false });
    trackManagedFields(def, object, undefined, { manager: options.manager, nowMs: call.nowMs });
    await admitUnstored(
      ctx,
      call,
      { definition: def, kind: def, dryRun: options.dryRun },
      object,
      () => check?.(call, object, def),
    );
    return { type: "object", code: 201, definition: def, object: await evaluate(call, object) };
  };
}

/**
 * Returns the field selector as a request would contain it (KEP-4601). Requirements that aren't
 * equalities are ignored. That is safe, since they would only restrict the request further.
 */
function formatFieldSelector(
  selector: NonNullable<AccessSpec["resourceAttributes"]>["fieldSelector"],
): string | undefined {
  if (selector?.rawSelector) return selector.rawSelector;
  const equalities = (selector?.requirements ?? [])
    .map(({ key = "", operator, values = [] }) =>
      operator === "In" && hasLength(values, 1) ? { key, value: values[0] } : undefined,
    )
    .filter((equality) => equality !== undefined);
  // A comma in a value must not begin another requirement.
  return (
    equalities.map(({ key, value }) => `${key}=${value.replace(/[\\,=]/g, "\\$&")}`).join(",") ||
    undefined
  );
}

function accessStatus(authorizer: Authorizer, user: User, spec: AccessSpec): object {
  const { resourceAttributes: resource, nonResourceAttributes: path } = spec;
  const attributes: Attributes = {
    user,
    verb: (resource ?? path)?.verb ?? "",
    group: resource?.group ?? "",
    version: resource?.version ?? "",
    resource: resource?.resource ?? "",
    subresource: resource?.subresource ?? "",
    namespace: resource?.namespace ?? "",
    name: resource?.name ?? "",
    path: path?.path ?? "",
    isResource: resource !== undefined,
    fieldSelector: formatFieldSelector(resource?.fieldSelector),
  };
  const decision = authorizer.authorize(attributes);
  const evaluationError = selectorProblems(spec);
  return {
    allowed: decision.allowed,
    ...(!decision.allowed && decision.denied ? { denied: true } : {}),
    ...(decision.reason ? { reason: decision.reason } : {}),
    ...(evaluationError ? { evaluationError } : {}),
  };
}

function rulesStatus(authorizer: Authorizer, user: User, object: KubeObject): object {
  const { namespace = "" } = (object["spec"] ?? {}) as { namespace?: string };
  const rules = authorizer.rulesFor(user, namespace);
  const problems = authorizer.listProblems?.(user, namespace) ?? [];
  return {
    resourceRules: rules
      .filter(({ resources }) => resources)
      .map(({ verbs, apiGroups, resources, resourceNames }) => ({
        verbs,
        apiGroups,
        resources,
        ...(resourceNames?.length ? { resourceNames } : {}),
      })),
    nonResourceRules: rules
      .filter(({ nonResourceURLs }) => nonResourceURLs?.length)
      .map(({ verbs, nonResourceURLs }) => ({ verbs, nonResourceURLs })),
    incomplete: problems.includes(NO_LIST),
    ...(problems.length > 0 ? { evaluationError: problems.join(", ") } : {}),
  };
}

async function tokenStatus(
  authenticator: Authenticator,
  call: Call,
  object: KubeObject,
): Promise<KubeObject> {
  const { token = "", audiences } = (object["spec"] ?? {}) as {
    token?: string;
    audiences?: string[];
  };
  // As in upstream, a client-supplied status is preserved if the token is unknown.
  const { authenticated: _, ...sent } = (object["status"] ?? {}) as Record<string, unknown>;
  const found = await authenticator.token(token, call, audiences?.length ? audiences : undefined);
  const status = found
    ? { authenticated: true, user: userInfo(found.user), audiences: found.audiences }
    : { user: {}, ...sent, error: "invalid bearer token" };
  return { ...object, status };
}

function userInfo(user: User): object {
  return {
    username: user.name,
    ...(user.uid ? { uid: user.uid } : {}),
    groups: user.groups,
    ...(user.extra && Object.keys(user.extra).length > 0 ? { extra: user.extra } : {}),
  };
}
