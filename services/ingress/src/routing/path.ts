import type { PathMatch } from "./route.ts";

/**
 * Returns the path by which a request is routed: decoded, with single slashes and without "." and "..". Otherwise
 * "/public/../admin" would follow the rules of /public. Returns undefined if the path is invalid.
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
  const parts = decoded.split("/");
  for (const part of parts) {
    if (part === "..") {
      if (kept.pop() === undefined) return undefined; // it leads above the root
    } else if (part !== "" && part !== ".") kept.push(part);
  }
  const isFolder = kept.length > 0 && ["", ".", ".."].includes(parts.at(-1)!);
  return `/${kept.join("/")}${isFolder ? "/" : ""}`;
}

/** The lookbehind keeps the search linear in a path with many slashes. */
export const withoutEndSlash = (path: string): string => path.replace(/(?<!\/)\/+$/, "");

/** @param path as returned by `routedPath` */
export function matchesPath(match: PathMatch, path: string): boolean {
  if (match.kind === "regex") return match.pattern.test(path);
  if (match.kind === "exact") return path === match.value;
  const prefix = withoutEndSlash(match.value);
  return path.startsWith(prefix) && (path.length === prefix.length || path[prefix.length] === "/");
}
