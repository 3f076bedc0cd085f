import { jsonEqual, setMember } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";

/**
 * Applies a merge patch (RFC 7386). A null removes a member, objects are merged, and all other
 * values are replaced. Objects in lists lose their nulls, too.
 */
export function applyMergePatch(target: unknown, patch: unknown): unknown {
  if (Array.isArray(patch)) {
    return patch.map((item) => (item === null ? null : applyMergePatch(undefined, item)));
  }
  if (!isObject(patch)) return patch;
  const result: Record<string, unknown> = isObject(target) ? { ...target } : {};
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) {
      delete result[key];
    } else {
      setMember(result, key, applyMergePatch(result[key], value));
    }
  }
  return result;
}

/**
 * Returns the merge patch that turns `before` into `after`, neither of which may contain nulls.
 * Lists are replaced as a whole.
 */
export function createMergePatch(before: object, after: object): Record<string, unknown> {
  const old = new Map(Object.entries(before));
  const fresh = new Map(Object.entries(after));
  const patch: Record<string, unknown> = {};
  for (const key of old.keys()) if (!fresh.has(key)) setMember(patch, key, null);
  for (const [key, value] of fresh) {
    const was = old.get(key);
    if (!jsonEqual(was, value)) {
      setMember(
        patch,
        key,
        isObject(was) && isObject(value) ? createMergePatch(was, value) : value,
      );
    }
  }
  return patch;
}
