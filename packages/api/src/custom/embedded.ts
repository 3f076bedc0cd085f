/**
 * Checks values with x-kubernetes-embedded-resource, which must be complete objects (upstream:
 * apiserver/schema/objectmeta).
 */
import { goKind } from "../decode/json.ts";
import { FieldErrors } from "../field-error.ts";
import { cloneJson } from "../json-equal.ts";
import { validateMeta } from "../meta/validate.ts";
import { dns1035LabelErrors, pathSegmentErrors } from "../names.ts";
import { conform, DecodeError, isObject } from "../schema/conform.ts";
import { getStruct } from "../schema/schema.ts";
import type { ObjectMeta } from "../types.ts";
import { getMember, memberPath, type Structural } from "./structural.ts";

export function validateEmbedded(
  schema: Structural,
  value: unknown,
  path: string,
  errors: FieldErrors,
): void {
  if (Array.isArray(value)) {
    if (schema.items) {
      for (const [index, item] of value.entries()) {
        validateEmbedded(schema.items, item, `${path}[${index}]`, errors);
      }
    }
  } else if (isObject(value)) {
    if (schema.embedded) validateResource(value, path, errors);
    for (const name of Object.keys(value)) {
      const member = getMember(schema, name);
      if (member) validateEmbedded(member, value[name], memberPath(schema, path, name), errors);
    }
  }
}

export function validateResource(
  value: Record<string, unknown>,
  at: string,
  errors: FieldErrors,
): void {
  const prefix = at === "" ? "" : `${at}.`;
  const { apiVersion, kind, metadata } = value;
  for (const name of ["apiVersion", "kind"]) {
    if (!(name in value)) errors.required(`${prefix}${name}`);
  }
  if (isString(apiVersion, `${prefix}apiVersion`, errors) && apiVersion.split("/").length > 2) {
    errors.invalid(
      `${prefix}apiVersion`,
      apiVersion,
      `unexpected GroupVersion string: ${apiVersion}`,
    );
  }
  if (isString(kind, `${prefix}kind`, errors)) {
    const problems = dns1035LabelErrors(kind.toLowerCase());
    if (problems.length > 0) {
      errors.invalid(
        `${prefix}kind`,
        kind,
        `may have mixed case, but should otherwise match: ${problems.join(",")}`,
      );
    }
  }
  const decoded = decodeMetadata(metadata ?? {}, `${prefix}metadata`, errors);
  if (decoded) validateMetadata(decoded, prefix, errors);
}

/**
 * Returns a copy with the known fields. The metadata in objects was decoded before, so only that in
 * defaults can have wrong types.
 */
function decodeMetadata(
  metadata: unknown,
  field: string,
  errors: FieldErrors,
): ObjectMeta | undefined {
  try {
    const copy = cloneJson(metadata);
    if (!isObject(copy)) {
      throw new DecodeError(
        `json: cannot unmarshal ${goKind(copy)} into Go value of type v1.ObjectMeta`,
      );
    }
    conform(getStruct("meta/v1.ObjectMeta"), copy);
    return copy as ObjectMeta;
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    errors.invalid(field, metadata, error.message);
    return undefined;
  }
}

function isString(value: unknown, field: string, errors: FieldErrors): value is string {
  if (value === undefined) return false;
  if (typeof value !== "string") {
    errors.invalid(field, value, "must be a string");
  } else if (value === "") {
    errors.invalid(field, value, "must not be empty");
  }
  return typeof value === "string" && value !== "";
}

/**
 * Returns the errors in a name or a name prefix. A prefix may be "." or "..", because more
 * characters follow it.
 */
const nameErrors = (name: string, { isPrefix }: { isPrefix: boolean }): string[] =>
  pathSegmentErrors(isPrefix ? `${name}x` : name);

/**
 * Validates the metadata of an embedded object. The name and the namespace are both optional, since
 * it isn't known whether the object's kind is namespaced.
 */
function validateMetadata(metadata: ObjectMeta, prefix: string, errors: FieldErrors): void {
  const found = new FieldErrors();
  const rules = { namespaced: Boolean(metadata.namespace), strategy: { nameErrors } };
  validateMeta(rules, { ...metadata, name: metadata.name || "unnamed" }, found);
  for (const error of found.list) errors.list.push({ ...error, field: `${prefix}${error.field}` });
}
