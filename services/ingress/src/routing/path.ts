import type { PathMatch } from "./route.ts";

/**
 * Returns the path by which a request is routed: decoded, with single slashes and without "." and
 * "..". Otherwise "/public/../admin" would follow the rules of /public. Returns undefined if the
 * path is invalid.
 */
export function routedPath(raw: string): string | undefined {
  if (!raw.startsWith("/")) return undefined;
  if (!/%|\/\/|\/\./.test(raw)) return raw;
  let decoded: string;
  try {
    decoded = decodeURIComponent(raw);
  } catch {
    return undefined; // a URIError: the path isn't valid UTF-8, or has a stray "%"
  }
  const kept: string[] = [];
  const segments = decoded.split("/");
  for (const segment of segments) {
    if (segment === "..") {
      if (kept.pop() === undefined) return undefined; // escapes the root
    } else if (segment !== "" && segment !== ".") {
      kept.push(segment);
    }
  }
  const last = segments.at(-1);
  const trailingSlash = kept.length > 0 && (last === "" || last === "." || last === "..");
  return `/${kept.join("/")}${trailingSlash ? "/" : ""}`;
}

/**
 * Removes a path's trailing slashes. The lookbehind keeps the search linear in a path with many
 * slashes.
 */
export const trimTrailingSlash = (path: string): string => path.replace(/(?<!\/)\/+$/, "");

/**
 * Returns whether a request's path satisfies a route's path match.
 * @param path as returned by `routedPath`
 */
export function matchesPath(match: PathMatch, path: string): boolean {
  if (match.kind === "regex") return match.pattern.test(path);
  if (match.kind === "exact") return path === match.value;
  const prefix = trimTrailingSlash(match.value);
  return path.startsWith(prefix) && (path.length === prefix.length || path[prefix.length] === "/");
}
