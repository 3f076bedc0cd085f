import type { Node, Stored } from "@flotilla/api";
import { instanceIdOf, type Route } from "@flotilla/cloud-api";

export interface RoutePlan {
  create: { node: string; instance: string; destination: string }[];
  /** Ids of routes to nodes that don't exist any more, or that have other pods now. */
  remove: string[];
}

/** Returns the ranges of the addresses that the pods of a node have. */
const podRangesOf = ({ spec }: Node): string[] => spec?.podCIDRs ?? (spec?.podCIDR ? [spec.podCIDR] : []);

/** Compares the routes of the cloud with the nodes: packets for the pods of a node must lead to its instance. Pure. */
export function planRoutes(nodes: readonly Stored<Node>[], routes: readonly Route[]): RoutePlan {
  const wanted = nodes.flatMap((node) => {
    const instance = instanceIdOf(node.spec?.providerID);
    return instance ? podRangesOf(node).map((destination) => ({ node: node.metadata.name, instance, destination })) : [];
  });
  const isSame = (a: Pick<Route, "instance" | "destination">, b: Pick<Route, "instance" | "destination">) =>
    a.instance === b.instance && a.destination === b.destination;
  return {
    create: wanted.filter((one) => !routes.some((route) => isSame(one, route))),
    remove: routes.flatMap((route) => (wanted.some((one) => isSame(one, route)) ? [] : [route.id])),
  };
}

/** Returns the nodes whose condition NetworkUnavailable doesn't say yet that they have all their routes. */
export const withoutCondition = (nodes: readonly Stored<Node>[]): Stored<Node>[] =>
  nodes.filter(
    (node) =>
      instanceIdOf(node.spec?.providerID) !== undefined &&
      podRangesOf(node).length > 0 &&
      !node.status?.conditions?.some(({ type, status }) => type === "NetworkUnavailable" && status === "False"),
  );
