import { type Handler, HttpError, type UpgradeHandler } from "./http.ts";

export interface Route {
  methods: readonly string[];
  /**
   * A path such as "/exec/:namespace/:pod/:container". If it ends with "*", it also matches
   * everything below it.
   */
  path: string;
  handler?: Handler;
  upgrade?: UpgradeHandler;
}

/**
 * Returns the first route that matches a path, and its path parameters.
 * @throws HttpError 404 if there is none, or 405 if only the method is wrong
 */
export function findRoute(
  routes: readonly Route[],
  method: string,
  path: string,
): { route: Route; params: Record<string, string> } {
  let pathMatched = false;
  for (const route of routes) {
    const params = match(route.path, path);
    if (!params) continue;
    if (route.methods.includes(method)) return { route, params };
    pathMatched = true;
  }
  throw pathMatched
    ? new HttpError(405, "405: Method Not Allowed")
    : new HttpError(404, "404 page not found");
}

function match(pattern: string, path: string): Record<string, string> | undefined {
  const isPrefix = pattern.endsWith("/*");
  const expected = segments(isPrefix ? pattern.slice(0, -2) : pattern);
  const actual = segments(path);
  if (isPrefix ? actual.length < expected.length : actual.length !== expected.length) {
    return undefined;
  }
  const params: Record<string, string> = {};
  for (const [at, segment] of expected.entries()) {
    if (segment.startsWith(":")) {
      params[segment.slice(1)] = decode(actual[at]!);
    } else if (segment !== actual[at]) {
      return undefined;
    }
  }
  return params;
}

const segments = (path: string): string[] => path.replace(/\/$/, "").split("/");

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch (cause) {
    throw new HttpError(400, "malformed path", { cause });
  }
}
