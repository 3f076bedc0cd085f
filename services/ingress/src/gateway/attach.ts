import { matchesLabelSelector } from "@flotilla/api";
import {
  type AnyRoute,
  GATEWAY_GROUP,
  type Gateway,
  type GatewayListener,
  type ParentReference,
} from "@flotilla/api/gateway-api.ts";
import { intersectHosts } from "../routing/hosts.ts";
import type { Unresolved } from "./references.ts";

const ROUTE_KINDS = ["HTTPRoute", "GRPCRoute"];

/**
 * Returns the supported route kinds that a listener allows, and whether it also lists unsupported
 * ones.
 */
export function routeKinds({ allowedRoutes }: GatewayListener): {
  kinds: string[];
  hasOthers: boolean;
} {
  const desired = allowedRoutes?.kinds;
  if (!desired?.length) return { kinds: ROUTE_KINDS, hasOthers: false };
  const kinds = desired
    .filter(
      ({ group = GATEWAY_GROUP, kind }) => group === GATEWAY_GROUP && ROUTE_KINDS.includes(kind),
    )
    .map(({ kind }) => kind);
  return { kinds, hasOthers: kinds.length < desired.length };
}

/**
 * A listener to which a route is attached, with the route's hosts that the listener serves. ""
 * means all.
 */
export interface Attachment {
  listener: GatewayListener;
  hosts: string[];
}

export interface AttachInput {
  gateway: Gateway;
  /** The valid listeners of the Gateway. */
  listeners: readonly GatewayListener[];
  route: AnyRoute;
  kind: string;
  parent: ParentReference;
  /** Returns the labels of a namespace. */
  getLabels(namespace: string): Record<string, string>;
}

/**
 * Returns the listeners of a Gateway that a route attaches to through one of its `parentRefs`, or
 * the reason why there are none.
 */
export function attach(input: AttachInput): Attachment[] | Unresolved {
  const { parent, kind, route } = input;
  const named = input.listeners.filter(
    ({ name, port }) => (parent.sectionName ?? name) === name && (parent.port ?? port) === port,
  );
  if (named.length === 0) {
    return { reason: "NoMatchingParent", message: "the Gateway has no such listener" };
  }

  const allowed = named.filter(
    (listener) => routeKinds(listener).kinds.includes(kind) && allowsNamespace(listener, input),
  );
  if (allowed.length === 0) {
    return {
      reason: "NotAllowedByListeners",
      message: "no listener allows routes of this kind from this namespace",
    };
  }

  const names = route.spec.hostnames?.length ? route.spec.hostnames : [""];
  const attached = allowed
    .map((listener) => ({
      listener,
      hosts: names
        .map((name) => intersectHosts(name, listener.hostname ?? ""))
        .filter((host) => host !== undefined),
    }))
    .filter(({ hosts }) => hosts.length > 0);
  if (attached.length > 0) return attached;

  return {
    reason: "NoMatchingListenerHostname",
    message: "no listener serves one of the hostnames",
  };
}

function allowsNamespace(
  { allowedRoutes }: GatewayListener,
  { gateway, route, getLabels }: AttachInput,
): boolean {
  const { from = "Same", selector } = allowedRoutes?.namespaces ?? {};
  if (from === "All") return true;
  if (from === "Same") return route.metadata.namespace === gateway.metadata.namespace;
  return (
    from === "Selector" &&
    selector !== undefined &&
    matchesLabelSelector(selector, getLabels(route.metadata.namespace!))
  );
}
