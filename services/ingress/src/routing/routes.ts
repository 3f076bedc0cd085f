import { zip } from "@flotilla/base";
import { matchesPath } from "./path.ts";
import type { Match, Route, ValueMatch } from "./route.ts";

/** The request attributes that routes match on. */
export interface RequestAttributes {
  method: string;
  /** The request's path, as returned by `routedPath`. */
  path: string;
  /** The text after "?", or "". */
  query: string;
  header(name: string): string | undefined;
}

/**
 * Sorts the routes of a host so that the first match is the right one. Both APIs agree on it: an
 * exact path goes first, then the longest one. The Gateway API adds: a method, more headers, more
 * query parameters. Equal routes keep their order, so callers pass the routes of the oldest object
 * first.
 */
export function sortRoutes(routes: readonly Route[]): Route[] {
  const rank = ({ path, method, headers, query }: Match) => [
    path.kind === "exact" ? 1 : 0,
    path.value.length,
    method ? 1 : 0,
    headers?.length ?? 0,
    query?.length ?? 0,
  ];
  return routes
    .map((route) => ({ route, ranks: rank(route.match) }))
    .sort(
      (a, b) =>
        zip(a.ranks, b.ranks)
          .map(([left, right]) => right - left)
          .find((difference) => difference !== 0) ?? 0,
    )
    .map(({ route }) => route);
}

export const findRoute = (
  routes: readonly Route[],
  request: RequestAttributes,
): Route | undefined => routes.find(({ match }) => matches(match, request));

function matches({ path, method, headers, query }: Match, request: RequestAttributes): boolean {
  if (method !== undefined && method !== request.method) return false;
  if (!matchesPath(path, request.path)) return false;
  if (headers && !headers.every((desired) => matchesValue(desired, request.header(desired.name)))) {
    return false;
  }
  if (!query || query.length === 0) return true;
  const parameters = new URLSearchParams(request.query);
  return query.every((desired) => matchesValue(desired, parameters.get(desired.name) ?? undefined));
}

const matchesValue = ({ value }: ValueMatch, found: string | undefined): boolean =>
  found !== undefined && (typeof value === "string" ? value === found : value.test(found));
