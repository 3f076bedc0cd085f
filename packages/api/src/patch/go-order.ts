/**
 * Orders an object's fields as Go serializes them, for upstream's messages that print an entire
 * object.
 */
import { setMember } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import { type Field, getStruct, type StructType } from "../schema/schema.ts";
import { unsetNulls } from "../schema/unset.ts";
import { unescapePart } from "./json-patch.ts";

/**
 * Returns a copy with the members of structs in the order of their declaration, and the entries of
 * maps in the order of their names.
 */
export function inGoOrder(
  type: StructType,
  value: Record<string, unknown>,
): Record<string, unknown> {
  const nulls = unsetNulls(type);
  const ordered: Record<string, unknown> = {};
  for (const field of type.fields.values()) {
    const { json } = field;
    if (value[json] !== undefined) {
      ordered[json] = member(field, value[json]);
    } else if (nulls.includes(json)) {
      ordered[json] = null;
    }
  }
  return ordered;
}

function member(field: Field, value: unknown): unknown {
  if (field.container === "map" && isObject(value)) {
    return mapMembersInOrder(value, (inner) => element(field, inner));
  }
  if (field.container === "list" && Array.isArray(value)) {
    return value.map((item) => element(field, item));
  }
  return element(field, value);
}

function element(field: Field, value: unknown): unknown {
  // Go keeps a field set as raw JSON, so its keys stay in stored order.
  if (field.scalar === "fields") return value;
  return field.ref !== undefined && isObject(value)
    ? inGoOrder(getStruct(field.ref), value)
    : value;
}

/**
 * Returns a copy with the members of all objects in the order of their names, as Go writes objects
 * without a type.
 */
export function deeplySorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(deeplySorted);
  return isObject(value) ? mapMembersInOrder(value, deeplySorted) : value;
}

function mapMembersInOrder(
  value: Record<string, unknown>,
  change: (inner: unknown, name: string) => unknown,
): Record<string, unknown> {
  const copy: Record<string, unknown> = {};
  for (const name of Object.keys(value).sort()) setMember(copy, name, change(value[name], name));
  return copy;
}

/**
 * Sorts the members of all objects that a merge patch has reached, because upstream reads only
 * these into maps.
 */
export function sortedByMerge(result: unknown, patch: unknown): unknown {
  if (Array.isArray(patch)) return deeplySorted(result);
  if (!isObject(result) || !isObject(patch)) return result;
  return mapMembersInOrder(result, (inner, name) => sortedByMerge(inner, patch[name]));
}

/**
 * The members that the pointers of a JSON patch lead through. It has no prototype, since clients
 * choose the names.
 */
type PathTree = { [name: string]: PathTree };
const emptyTree = (): PathTree => Object.create(null);

/** Sorts the keys of all objects along the paths that a JSON patch changed. */
export function sortedByOperations(result: unknown, operations: readonly unknown[]): unknown {
  const reached = emptyTree();
  for (const operation of operations) {
    const { op, path, from } = isObject(operation) ? operation : {};
    for (const pointer of op === "move" || op === "copy" ? [path, from] : [path]) {
      let at = reached;
      for (const part of String(pointer ?? "")
        .split("/")
        .slice(1, -1)) {
        at = at[unescapePart(part)] ??= emptyTree();
      }
    }
  }
  return sortedOn(result, reached);
}

function sortedOn(value: unknown, reached: PathTree | undefined): unknown {
  if (reached === undefined) return value;
  if (Array.isArray(value)) return value.map((item, index) => sortedOn(item, reached[index]));
  return isObject(value)
    ? mapMembersInOrder(value, (inner, name) => sortedOn(inner, reached[name]))
    : value;
}
