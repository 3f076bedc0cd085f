import { GATEWAY_GROUP, type Reference, type ReferenceGrant } from "@flotilla/api/gateway-api.ts";
import type { Target } from "../routing/route.ts";
import { resolveTarget, SourceError, type Sources } from "../sources.ts";

/** Why a reference can't be resolved, with its Gateway API condition reason. */
export interface Unresolved {
  reason: string;
  message: string;
}

export interface Origin {
  kind: string;
  namespace: string;
}

/**
 * Returns whether an object may refer to one in another namespace. A ReferenceGrant there must
 * allow it.
 */
export function isGranted(
  grants: readonly ReferenceGrant[],
  from: Origin,
  to: { kind: string; name: string; namespace: string },
): boolean {
  if (from.namespace === to.namespace) return true;
  return grants.some(
    ({ metadata, spec }) =>
      metadata.namespace === to.namespace &&
      spec.from.some(
        ({ group, kind, namespace }) =>
          group === GATEWAY_GROUP && kind === from.kind && namespace === from.namespace,
      ) &&
      spec.to.some(
        ({ group, kind, name }) => group === "" && kind === to.kind && (!name || name === to.name),
      ),
  );
}

/** Finds the service behind a `backendRef`. */
export function resolveBackend(
  reference: Reference,
  from: Origin,
  grants: readonly ReferenceGrant[],
  sources: Sources,
): Target | Unresolved {
  const { group = "", kind = "Service", name, port, namespace = from.namespace } = reference;
  if (group !== "" || kind !== "Service") {
    return {
      reason: "InvalidKind",
      message: `backends of the kind ${kind}${group && `.${group}`} are not supported`,
    };
  }
  if (!isGranted(grants, from, { kind, name, namespace })) {
    return {
      reason: "RefNotPermitted",
      message: `no ReferenceGrant in namespace "${namespace}" allows the use of service "${name}"`,
    };
  }
  try {
    return resolveTarget(
      sources,
      `${namespace}/${name}`,
      { number: port },
      from.kind === "GRPCRoute" ? "h2c" : undefined,
    );
  } catch (error) {
    if (!(error instanceof SourceError)) throw error;
    return { reason: "BackendNotFound", message: error.message };
  }
}
