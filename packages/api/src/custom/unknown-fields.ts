import { editDistance } from "@flotilla/base";
import type { FieldErrors } from "../field-error.ts";
import { MAX_PROBLEMS } from "../limits.ts";
import { isObject } from "../schema/conform.ts";
import { getMember, memberPath, type Structural } from "./structural.ts";

/** A file may name its own type, even if its schema doesn't. */
const IMPLIED = new Set(["apiVersion", "kind"]);
const MAX_TYPOS = 2;

/**
 * Reports the fields that a schema doesn't have, each with the fields that are allowed in its
 * place.
 */
export function reportUnknownFields(
  schema: Structural,
  value: unknown,
  path: string,
  errors: FieldErrors,
): void {
  if (Array.isArray(value) && schema.items) {
    for (const [index, item] of value.entries()) {
      reportUnknownFields(schema.items, item, `${path}[${index}]`, errors);
    }
  }
  // Validation reports an object where another type belongs.
  if (!isObject(value) || !["object", ""].includes(schema.type)) return;
  for (const [name, inner] of Object.entries(value)) {
    if (errors.list.length >= MAX_PROBLEMS) return;
    const member = getMember(schema, name);
    if (member) {
      reportUnknownFields(member, inner, memberPath(schema, path, name), errors);
    } else if (!schema.preserve && !schema.additional && !(path === "" && IMPLIED.has(name))) {
      errors.forbidden(
        path === "" ? name : `${path}.${name}`,
        unknownField(name, [...schema.properties.keys()]),
      );
    }
  }
}

function unknownField(name: string, allowed: readonly string[]): string {
  if (allowed.length === 0) return "unknown field; no fields are allowed here";
  const [closest] = allowed
    .filter((field) => Math.abs(field.length - name.length) <= MAX_TYPOS)
    .map((field) => ({ field, typos: editDistance(name.toLowerCase(), field.toLowerCase()) }))
    .filter(({ typos }) => typos <= Math.min(MAX_TYPOS, name.length / 3))
    .sort((a, b) => a.typos - b.typos);
  const suggestion = closest ? ` (did you mean "${closest.field}"?)` : "";
  return `unknown field${suggestion}; allowed fields: ${allowed.toSorted().join(", ")}`;
}
