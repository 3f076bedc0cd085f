import { isDeepStrictEqual } from "node:util";
import type { KubeObject } from "@flotilla/api";
import { readJson } from "@flotilla/base";

type Json = unknown;
type Members = Record<string, Json>;

const isMembers = (value: Json): value is Members => typeof value === "object" && value !== null && !Array.isArray(value);

/** What to do with one add-on's object. */
export type AddonPlan =
  | { kind: "create" }
  | { kind: "leave" }
  /** A JSON merge patch. */
  | { kind: "patch"; body: unknown }
  /** A user has deleted or changed the object, and writing it would undo that. */
  | { kind: "theirs"; how: "deleted" | "changed" };

/**
 * Decides whether an add-on's object is written. Once an add-on exists, it belongs to the cluster's users. So only those
 * fields are written in which `wanted` differs from `last`, and only if no user has changed them in the meantime.
 * @param last the object as flotillad wrote it last, or undefined if it has never written it
 * @param live the object in the API, or undefined if it doesn't exist
 */
export function planAddon(last: KubeObject | undefined, live: KubeObject | undefined, wanted: KubeObject): AddonPlan {
  if (!live) return last ? { kind: "theirs", how: "deleted" } : { kind: "create" };
  if (!last) return { kind: "patch", body: wanted };
  const body = difference(plain(last), plain(wanted));
  if (body === undefined) return { kind: "leave" };
  if (!untouched(live as Members, plain(last), body as Members)) return { kind: "theirs", how: "changed" };
  return { kind: "patch", body };
}

/** The object without undefined fields, as it is after being stored. */
const plain = (object: KubeObject): Members => readJson(JSON.stringify(object));

/** Computes the merge patch (RFC 7386) that changes `from` to `to`. Returns undefined if they are equal. */
function difference(from: Json, to: Json): Json | undefined {
  if (isDeepStrictEqual(from, to)) return undefined;
  if (!isMembers(from) || !isMembers(to)) return to;
  const removed = Object.keys(from).flatMap((key) => (key in to ? [] : [[key, null]]));
  const changed = Object.keys(to).flatMap((key) => {
    const part = difference(from[key], to[key]);
    return part === undefined ? [] : [[key, part]];
  });
  return Object.fromEntries([...removed, ...changed]);
}

/** Whether all fields that a patch would overwrite still have the values in `last`. */
function untouched(live: Members, last: Members, patch: Members): boolean {
  return Object.entries(patch).every(([key, part]) => {
    const before = last[key];
    if (isMembers(part) && isMembers(before) && isMembers(live[key])) return untouched(live[key], before, part);
    return holds(live[key], before);
  });
}

/** Whether the API's value is the one that flotillad wrote. It may have further fields, which the API server sets by default. */
function holds(live: Json, ours: Json): boolean {
  if (isMembers(ours)) return isMembers(live) && Object.entries(ours).every(([key, value]) => holds(live[key], value));
  if (Array.isArray(ours)) return Array.isArray(live) && live.length === ours.length && ours.every((item, i) => holds(live[i], item));
  return isDeepStrictEqual(live, ours);
}
