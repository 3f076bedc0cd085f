/** Checks and reads the fields of custom resources that field selectors can name (KEP-4358). */
import type { FieldErrors } from "../field-error.ts";
import { isObject } from "../schema/conform.ts";
import type { KubeObject } from "../types.ts";
import type { CrdVersion } from "./crd.ts";
import { readPath } from "./jsonpath.ts";
import { getMember, type Structural } from "./structural.ts";

const MAX_FIELDS = 8;
const TYPES = new Set(["string", "boolean", "integer"]);

/** Thrown when a path names no field of the schema. The message is upstream's. */
class InvalidPathError extends Error {}

interface ResolvedPath {
  /** The segments of the path, such as ["spec", "image"] for `.spec.image`. */
  names: string[];
  found: Structural;
}

/**
 * Finds the field that a path names in a schema.
 * @throws InvalidPathError
 */
function resolvePath(schema: Structural, path: string): ResolvedPath {
  const [before, ...names] = path.split(".");
  if (before !== "") throw new InvalidPathError(`expected [ or . but got: ${before}`);
  if (/[[\]]/.test(path)) throw new InvalidPathError("array notation is not allowed");
  if (names.some((name) => name === "")) throw new InvalidPathError("unexpected end of JSON path");
  let found: Structural | undefined = schema;
  for (const name of names) found = found && getMember(found, name);
  if (!found) throw new InvalidPathError("does not refer to a valid field");
  return { names, found };
}

export function validateSelectableFields(
  { selectableFields = [] }: Pick<CrdVersion, "selectableFields">,
  schema: Structural,
  field: string,
  errors: FieldErrors,
): void {
  const seen = new Set<string>();
  for (const [index, { jsonPath }] of selectableFields.entries()) {
    const at = `${field}[${index}].jsonPath`;
    if (!jsonPath) {
      errors.required(at);
      continue;
    }
    let resolved: ResolvedPath;
    try {
      resolved = resolvePath(schema, jsonPath);
    } catch (error) {
      if (!(error instanceof InvalidPathError)) throw error;
      errors.invalid(at, jsonPath, `is an invalid path: ${error.message}`);
      continue;
    }
    if (resolved.names[0] === "metadata") {
      errors.invalid(at, jsonPath, "must not point to fields in metadata");
    }
    if (!TYPES.has(resolved.found.type)) {
      const message =
        "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.";
      errors.invalid(at, jsonPath, message);
    }
    if (seen.has(jsonPath)) errors.duplicate(at, jsonPath);
    seen.add(jsonPath);
  }
  if (seen.size > MAX_FIELDS) errors.tooMany(field, seen.size, MAX_FIELDS);
}

/**
 * Returns functions that read the selectable fields, by the names that selectors use, such as
 * "spec.image".
 */
export function selectableFields({
  selectableFields = [],
}: CrdVersion): Record<string, (obj: KubeObject) => string> {
  return Object.fromEntries(
    selectableFields.map(({ jsonPath }) => {
      const names = jsonPath.split(".").slice(1);
      return [names.join("."), (obj: KubeObject) => toFieldValue(readPath(obj, names))];
    }),
  );
}

const toFieldValue = (value: unknown): string =>
  value === undefined || value === null || isObject(value) ? "" : String(value);
