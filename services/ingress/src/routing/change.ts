import { trimTrailingSlash } from "./path.ts";
import type { HeaderChange, Match, PathChange, Redirect, Rewrite } from "./route.ts";

/** The URL of a request, as its client sent it. */
export interface RequestUrl {
  scheme: "http" | "https";
  host: string;
  port: number;
  /** The path in the form that the client sent. */
  path: string;
  /** The query string, such as "?a=b", or "". */
  search: string;
}

/** Returns the rewritten path. `match` determines the prefix to replace. */
function changePath(path: string, change: PathChange, match: Match): string {
  if (change.kind === "full") return change.value;
  const prefix = match.path.kind === "prefix" ? trimTrailingSlash(match.path.value) : "";
  const rest = path.startsWith(prefix) ? path.slice(prefix.length) : "";
  const start = trimTrailingSlash(change.value);
  if (rest === "") return start || "/";
  return start + (rest.startsWith("/") ? rest : `/${rest}`);
}

/** Returns the value for the Location header. */
export function redirectTarget(redirect: Redirect, url: RequestUrl, match: Match): string {
  if (redirect.location !== undefined) return redirect.location;
  const scheme = redirect.scheme ?? url.scheme;
  // A new scheme implies its default port. Otherwise http on port 8080 would redirect to https on
  // port 8080.
  const port = redirect.port ?? (redirect.scheme ? undefined : url.port);
  const defaultPort = scheme === "http" ? 80 : 443;
  const path = redirect.path ? changePath(url.path, redirect.path, match) : url.path;
  return `${scheme}://${redirect.host ?? url.host}${port === undefined || port === defaultPort ? "" : `:${port}`}${path}${url.search}`;
}

/**
 * Returns the path and query for the pod.
 * @param routed the path as returned by `routedPath`, to which regular expressions apply
 */
export function rewritePath(
  rewrite: Rewrite | undefined,
  url: RequestUrl,
  routed: string,
  match: Match,
): string {
  const change = rewrite?.path;
  if (!change) return url.path + url.search;
  if (change.kind !== "template") return changePath(url.path, change, match) + url.search;
  const groups = match.path.kind === "regex" ? match.path.pattern.groups(routed) : [];
  const fill = (text = "") =>
    encodeURI(text.replace(/\$(\d)/g, (_, index) => groups[Number(index)] ?? ""));
  const [path, ...query] = change.value.split("?");
  const filled = fill(path).replace(/[?#]/g, encodeURIComponent);
  const search = [fill(query.join("?")), url.search.slice(1)]
    .filter((part) => part !== "")
    .join("&");
  return `${filled.startsWith("/") ? "" : "/"}${filled}${search && `?${search}`}`;
}

/** Alternating names and values, like `rawHeaders` in node:http. */
export type HeaderList = string[];

export function headerPairs(headers: HeaderList): [name: string, value: string][] {
  const pairs: [string, string][] = [];
  for (let i = 0; i < headers.length; i += 2) {
    const name = headers[i];
    const value = headers[i + 1];
    if (name !== undefined && value !== undefined) pairs.push([name, value]);
  }
  return pairs;
}

export function changeHeaders(headers: HeaderList, change: HeaderChange | undefined): HeaderList {
  if (!change) return headers;
  const removed = new Set(
    [...(change.remove ?? []), ...(change.set ?? []).map(([name]) => name)].map((name) =>
      name.toLowerCase(),
    ),
  );
  const kept =
    removed.size === 0 ? [...headers] : withoutHeaders(headers, (name) => removed.has(name));
  for (const [name, value] of [...(change.set ?? []), ...(change.add ?? [])]) {
    kept.push(name, value);
  }
  return kept;
}

/**
 * Returns the headers without those that `shouldRemove` selects.
 * @param shouldRemove is called with each name in lowercase
 */
export function withoutHeaders(
  headers: HeaderList,
  shouldRemove: (name: string) => boolean,
): HeaderList {
  const kept: HeaderList = [];
  for (let i = 0; i < headers.length; i += 2) {
    const name = headers[i];
    const value = headers[i + 1];
    if (name !== undefined && value !== undefined && !shouldRemove(name.toLowerCase())) {
      kept.push(name, value);
    }
  }
  return kept;
}
