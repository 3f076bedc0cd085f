import type { Node, Stored } from "@flotilla/api";
import { parseInstanceId, type Route } from "@flotilla/cloud-api";

export interface RoutePlan {
  create: { node: string; instance: string; destination: string }[];
  /** IDs of routes whose node was deleted or has a different pod CIDR. */
  remove: string[];
}

/** Returns a node's pod CIDRs. */
const getPodCidrs = ({ spec }: Node): string[] =>
  spec?.podCIDRs ?? (spec?.podCIDR ? [spec.podCIDR] : []);

/**
 * Diffs the cloud's routes against the nodes: each pod CIDR must be routed to its node's instance.
 * Pure.
 */
export function planRoutes(nodes: readonly Stored<Node>[], routes: readonly Route[]): RoutePlan {
  const desired = nodes.flatMap((node) => {
    const instance = parseInstanceId(node.spec?.providerID);
    return instance
      ? getPodCidrs(node).map((destination) => ({
          node: node.metadata.name,
          instance,
          destination,
        }))
      : [];
  });
  const isSame = (
    a: Pick<Route, "instance" | "destination">,
    b: Pick<Route, "instance" | "destination">,
  ) => a.instance === b.instance && a.destination === b.destination;
  return {
    create: desired.filter((one) => !routes.some((route) => isSame(one, route))),
    remove: routes
      .filter((route) => !desired.some((one) => isSame(one, route)))
      .map(({ id }) => id),
  };
}

/** Returns the nodes that need routes and don't have NetworkUnavailable=False yet. */
export const withoutCondition = (nodes: readonly Stored<Node>[]): Stored<Node>[] =>
  nodes.filter(
    (node) =>
      parseInstanceId(node.spec?.providerID) !== undefined &&
      getPodCidrs(node).length > 0 &&
      !node.status?.conditions?.some(
        ({ type, status }) => type === "NetworkUnavailable" && status === "False",
      ),
  );
