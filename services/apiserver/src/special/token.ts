import {
  FieldErrors,
  invalidError,
  type KubeObject,
  type ResourceDefinition,
  type Stored,
  withNulls,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { ServiceAccountTokens } from "../authn/service-account/tokens.ts";
import type { ServerContext } from "../registry/context.ts";
import type { Operation } from "../registry/dispatch.ts";
import { writeOptions } from "../registry/options.ts";
import { getEntry } from "../registry/reads/get.ts";
import type { Call } from "../request/call.ts";
import { conflict } from "../request/errors.ts";
import type { Reply } from "../request/reply.ts";
import { admitUnstored, decodeSubresource, trackSender } from "./admit.ts";
import { type BoundObjectReference, findBinding } from "./token-binding.ts";

const GROUP = "authentication.k8s.io";
const TOKEN_REQUEST = {
  schema: "authentication/v1.TokenRequest",
  group: GROUP,
  version: "v1",
  kind: "TokenRequest",
};
const MIN_SECONDS = 600;
const MAX_SECONDS = 2 ** 32;
const SECONDS_DEFAULT = 3600;

/**
 * The lifetime of the token that admission injects into pods. Many clients read their token only
 * once, so it is accepted for a year. It still counts as stale after this time, and the kubelet
 * rotates it before then.
 */
export const EXTENDED_SECONDS = 3607;
const YEAR_SECONDS = 365 * 24 * 3600;

export interface Lifetimes {
  /** The value of --service-account-max-token-expiration. Zero means no limit. */
  maxExpirationSeconds: number;
  /** The value of --service-account-extend-token-expiration. */
  extendExpiration: boolean;
}

interface Spec {
  audiences?: string[];
  expirationSeconds?: number;
  boundObjectRef?: BoundObjectReference;
}

/** Handles POST serviceaccounts/NAME/token (KEP-1205). */
export function tokenRequest(
  tokens: ServiceAccountTokens,
  { maxExpirationSeconds, extendExpiration }: Lifetimes,
): Operation {
  return async (ctx: ServerContext, call: Call, def: ResourceDefinition): Promise<Reply> => {
    const { namespace, name } = call.info;
    const options = writeOptions(call);
    const request = decodeSubresource(call, def, TOKEN_REQUEST, await call.body(), options);
    request["spec"] = {
      expirationSeconds: SECONDS_DEFAULT,
      ...(request["spec"] as Spec | undefined),
    };
    trackSender(ctx, call, def, TOKEN_REQUEST, request, options);

    const nowMs = ctx.clock.now();
    const spec = await admitUnstored(
      ctx,
      call,
      { definition: def, kind: TOKEN_REQUEST, dryRun: options.dryRun },
      request,
      async () => {
        checkName(name, request.metadata.name);
        return complete(
          request,
          (await getEntry(ctx, def, namespace, name)).object,
          tokens.audiences,
          nowMs,
        );
      },
    );

    const { audiences, expirationSeconds: requested } = spec;
    const binding = spec.boundObjectRef
      ? await findBinding(ctx, namespace, name, spec.boundObjectRef)
      : {};

    const seconds =
      maxExpirationSeconds > 0 ? Math.min(requested, maxExpirationSeconds) : requested;
    if (seconds < requested) {
      call.warnings.push(
        `requested expiration of ${requested} seconds shortened to ${seconds} seconds`,
      );
    }

    const forApi = audiences.every((audience) => tokens.audiences.includes(audience));
    const extended =
      extendExpiration && binding.pod !== undefined && seconds === EXTENDED_SECONDS && forApi;
    const { token, id } = await tokens.issue({
      namespace,
      serviceAccount: { name, uid: request.metadata.uid! },
      audiences,
      expirationSeconds: extended ? YEAR_SECONDS : seconds,
      warnAfterSeconds: extended ? seconds : undefined,
      ...binding,
    });
    call.annotations["authentication.kubernetes.io/issued-credential-id"] = `JTI=${id}`;

    const object = {
      kind: "TokenRequest",
      apiVersion: `${GROUP}/v1`,
      metadata: request.metadata,
      spec: { ...spec, expirationSeconds: seconds },
      // The kubelet renews the token by this time, so an extended token reports its requested
      // lifetime here.
      status: { token, expirationTimestamp: rfc3339(nowMs + seconds * 1000) },
    };
    return { type: "object", code: 201, definition: undefined, object: withNulls(def, object) };
  };
}

/**
 * Fills in what a request has omitted, and discards its status. Returns its spec.
 * @throws ApiError if the request is meant for another service account, or is invalid
 */
function complete(
  request: KubeObject,
  account: Stored,
  apiAudiences: readonly string[],
  nowMs: number,
) {
  const { metadata } = request;
  const { name, namespace, uid } = account.metadata;
  if (metadata.uid && metadata.uid !== uid) {
    const problem = `the UID in the token request (${metadata.uid}) does not match the UID of the service account (${uid})`;
    throw conflict({ group: GROUP, resource: "TokenRequest" }, name, problem);
  }
  const requested = (request["spec"] ?? {}) as Spec;
  const audiences = requested.audiences?.length ? requested.audiences : [...apiAudiences];
  const spec = {
    ...requested,
    audiences,
    expirationSeconds: requested.expirationSeconds ?? SECONDS_DEFAULT,
  };
  checkSeconds(spec.expirationSeconds);
  Object.assign(request, {
    metadata: { ...metadata, name, namespace, uid, creationTimestamp: rfc3339(nowMs) },
    spec,
    status: { token: "" },
  });
  return spec;
}

/**
 * Checks that the name in the request's metadata, if any, matches the service account in the path.
 */
function checkName(account: string, requested: string | undefined): void {
  if (!requested || requested === account) return;
  const errors = new FieldErrors();
  errors.invalid("metadata.name", requested, "must match the service account name if specified");
  throw invalidError(GROUP, "TokenRequest", account, errors);
}

function checkSeconds(requested: number): void {
  const errors = new FieldErrors();
  if (requested < MIN_SECONDS) {
    errors.invalid(
      "spec.expirationSeconds",
      requested,
      "may not specify a duration less than 10 minutes",
    );
  }
  if (requested > MAX_SECONDS) {
    errors.invalid(
      "spec.expirationSeconds",
      requested,
      "may not specify a duration larger than 2^32 seconds",
    );
  }
  if (!errors.empty) throw invalidError(GROUP, "TokenRequest", "", errors);
}
