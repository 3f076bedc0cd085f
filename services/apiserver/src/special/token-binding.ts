import { apiError, type Pod } from "@flotilla/api";
import type { Reference } from "../authn/service-account/claims.ts";
import type { ServerContext } from "../registry/context.ts";
import { getEntry } from "../registry/reads/get.ts";
import { conflict } from "../request/errors.ts";
import { cachedObject } from "../storage/cached.ts";

const KINDS: Record<string, "pods" | "secrets" | "nodes"> = {
  Pod: "pods",
  Secret: "secrets",
  Node: "nodes",
};

/** The object to which a new token is to be bound. */
export interface BoundObjectReference {
  kind?: string;
  apiVersion?: string;
  name?: string;
  uid?: string;
}

export interface Binding {
  pod?: Reference;
  secret?: Reference;
  node?: Reference;
}

/**
 * Looks up the object to which a token for this service account is to be bound, and for a pod also
 * its node (KEP-4193).
 */
export async function findBinding(
  ctx: ServerContext,
  namespace: string,
  account: string,
  reference: BoundObjectReference,
): Promise<Binding> {
  const { kind = "", apiVersion = "", name = "", uid } = reference;

  // Only the group counts. References without one are about the core group, whatever version they
  // name.
  const groupVersion = apiVersion.includes("/") ? apiVersion : `/${apiVersion}`;
  const resource =
    groupVersion.startsWith("/") && Object.hasOwn(KINDS, kind) ? KINDS[kind] : undefined;
  if (!resource) {
    throw apiError(
      "BadRequest",
      `cannot bind token to object of type ${groupVersion}, Kind=${kind}`,
    );
  }
  if (name === "") throw apiError("BadRequest", "Name parameter required.");

  const def = ctx.definitions.get("", "v1", resource);
  const target = (await getEntry(ctx, def, def.namespaced ? namespace : "", name)).object;
  const targetRef = { name, uid: target.metadata.uid };
  const binding =
    resource === "secrets"
      ? { secret: targetRef }
      : resource === "nodes"
        ? { node: targetRef }
        : podBinding(ctx, account, target as Pod, targetRef);

  if (uid && uid !== targetRef.uid) {
    const problem = `the UID in the bound object reference (${uid}) does not match the UID in record`;
    throw conflict(
      { group: "", resource: kind },
      name,
      `${problem}. The object might have been deleted and then recreated`,
    );
  }
  return binding;
}

function podBinding(
  { store }: ServerContext,
  account: string,
  { spec }: Pod,
  pod: Reference,
): Binding {
  if (spec?.serviceAccountName !== account) {
    const problem = "to pod running with different serviceaccount name.";
    throw apiError(
      "BadRequest",
      `cannot bind token for serviceaccount ${JSON.stringify(account)} ${problem}`,
    );
  }
  const { nodeName } = spec;
  if (!nodeName) return { pod };
  const uid = cachedObject(store, "nodes", "", nodeName)?.metadata.uid;
  // If the node's object is missing, the token still reports on which node the pod runs.
  return { pod, node: { name: nodeName, ...(uid ? { uid } : {}) } };
}
