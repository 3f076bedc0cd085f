import { withoutEndSlash } from "./path.ts";
import type { HeaderChange, Match, PathChange, Redirect, Rewrite } from "./route.ts";

/** Where a request came in, as its client wrote it. */
export interface Place {
  scheme: "http" | "https";
  host: string;
  port: number;
  /** The path in the form that the client sent. */
  path: string;
  /** "?a=b", or "". */
  search: string;
}

/** Returns the changed path. `match` tells which part of it is the prefix. */
function changePath(path: string, change: PathChange, match: Match): string {
  if (change.kind === "full") return change.value;
  const prefix = match.path.kind === "prefix" ? withoutEndSlash(match.path.value) : "";
  const rest = path.startsWith(prefix) ? path.slice(prefix.length) : "";
  const start = withoutEndSlash(change.value);
  if (rest === "") return start || "/";
  return start + (rest.startsWith("/") ? rest : `/${rest}`);
}

/** Returns the value for the Location header. */
export function redirectTarget(redirect: Redirect, place: Place, match: Match): string {
  if (redirect.location !== undefined) return redirect.location;
  const scheme = redirect.scheme ?? place.scheme;
  // A new scheme comes with its own port. Otherwise a redirect from http at port 8080 would lead to https at port 8080.
  const port = redirect.port ?? (redirect.scheme ? undefined : place.port);
  const usual = scheme === "http" ? 80 : 443;
  const path = redirect.path ? changePath(place.path, redirect.path, match) : place.path;
  return `${scheme}://${redirect.host ?? place.host}${port === undefined || port === usual ? "" : `:${port}`}${path}${place.search}`;
}

/** Returns the path and query for the pod. @param routed the path as returned by `routedPath`, to which regular expressions apply */
export function rewritePath(rewrite: Rewrite | undefined, place: Place, routed: string, match: Match): string {
  const change = rewrite?.path;
  if (!change) return place.path + place.search;
  if (change.kind !== "template") return changePath(place.path, change, match) + place.search;
  const groups = match.path.kind === "regex" ? match.path.pattern.groups(routed) : [];
  const fill = (text = "") => encodeURI(text.replace(/\$(\d)/g, (_, index) => groups[Number(index)] ?? ""));
  const [path, ...query] = change.value.split("?");
  const filled = fill(path).replace(/[?#]/g, encodeURIComponent);
  const search = [fill(query.join("?")), place.search.slice(1)].filter((part) => part !== "").join("&");
  return `${filled.startsWith("/") ? "" : "/"}${filled}${search && `?${search}`}`;
}

/** A list of names and values in turn, as in `rawHeaders` of node:http. */
export type HeaderList = string[];

export function changeHeaders(headers: HeaderList, change: HeaderChange | undefined): HeaderList {
  if (!change) return headers;
  const gone = new Set([...(change.remove ?? []), ...(change.set ?? []).map(([name]) => name)].map((name) => name.toLowerCase()));
  const kept = gone.size === 0 ? [...headers] : withoutHeaders(headers, (name) => gone.has(name));
  for (const [name, value] of [...(change.set ?? []), ...(change.add ?? [])]) kept.push(name, value);
  return kept;
}

/** @param isGone is called with each name in lower case */
export function withoutHeaders(headers: HeaderList, isGone: (name: string) => boolean): HeaderList {
  const kept: HeaderList = [];
  for (let i = 0; i < headers.length; i += 2) {
    if (!isGone(headers[i]!.toLowerCase())) kept.push(headers[i]!, headers[i + 1]!);
  }
  return kept;
}
