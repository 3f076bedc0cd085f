import { isDeepStrictEqual } from "node:util";
import type { KubeObject } from "@flotilla/api";
import { readJson } from "@flotilla/base";

type Json = unknown;
type JsonObject = Record<string, Json>;

const isJsonObject = (value: Json): value is JsonObject =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** The action for one addon object. */
export type AddonPlan =
  | { kind: "create" }
  | { kind: "leave" }
  /** A JSON merge patch. */
  | { kind: "patch"; body: unknown }
  /** A user has deleted or changed the object, and writing it would undo that. */
  | { kind: "user-modified"; how: "deleted" | "changed" };

/**
 * Plans an addon update as a three-way merge. Once an addon exists, it belongs to the cluster's
 * users, so only fields in which `desired` differs from `last` are written, and only if no user has
 * modified them.
 * @param last the object as flotillad last applied it, or undefined if it never did
 * @param live the object in the API, or undefined if it doesn't exist
 */
export function planAddon(
  last: KubeObject | undefined,
  live: KubeObject | undefined,
  desired: KubeObject,
): AddonPlan {
  if (!live) return last ? { kind: "user-modified", how: "deleted" } : { kind: "create" };
  if (!last) return { kind: "patch", body: desired };
  const body = difference(plain(last), plain(desired));
  if (body === undefined) return { kind: "leave" };
  if (!isUntouched(live as JsonObject, plain(last), body as JsonObject)) {
    return { kind: "user-modified", how: "changed" };
  }
  return { kind: "patch", body };
}

/** Returns whether the live object already has all fields of the desired one. */
export const isApplied = (live: KubeObject, desired: KubeObject): boolean =>
  matchesApplied(live, plain(desired));

/** Returns the object without undefined fields, as it is after being stored. */
const plain = (object: KubeObject): JsonObject => readJson(JSON.stringify(object));

/**
 * Computes the merge patch (RFC 7386) that changes `from` to `to`. Returns undefined if they are
 * equal.
 */
function difference(from: Json, to: Json): Json | undefined {
  if (isDeepStrictEqual(from, to)) return undefined;
  if (!isJsonObject(from) || !isJsonObject(to)) return to;
  const removed = Object.keys(from)
    .filter((key) => !(key in to))
    .map((key) => [key, null]);
  const changed = Object.keys(to)
    .map((key) => [key, difference(from[key], to[key])])
    .filter(([, child]) => child !== undefined);
  return Object.fromEntries([...removed, ...changed]);
}

/** Returns whether all fields that a patch would overwrite still have the values in `last`. */
function isUntouched(live: JsonObject, last: JsonObject, patch: JsonObject): boolean {
  return Object.entries(patch).every(([key, child]) => {
    const before = last[key];
    if (isJsonObject(child) && isJsonObject(before) && isJsonObject(live[key])) {
      return isUntouched(live[key], before, child);
    }
    return matchesApplied(live[key], before);
  });
}

/**
 * Returns whether the live value matches the applied one. It may have extra fields, which the API
 * server defaults.
 */
function matchesApplied(live: Json, applied: Json): boolean {
  if (isJsonObject(applied)) {
    return (
      isJsonObject(live) &&
      Object.entries(applied).every(([key, value]) => matchesApplied(live[key], value))
    );
  }
  if (Array.isArray(applied)) {
    return (
      Array.isArray(live) &&
      live.length === applied.length &&
      applied.every((item, i) => matchesApplied(live[i], item))
    );
  }
  return isDeepStrictEqual(live, applied);
}
