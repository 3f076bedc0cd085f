import type { FieldErrors } from "@flotilla/api";

/** Adds an error to `errors` unless the object has exactly one of these fields. */
export function requireOne(
  object: object,
  fields: readonly string[],
  path: string,
  errors: FieldErrors,
): void {
  const set = fields.filter((field) => field in object);
  if (set.length === 0) errors.required(path, `one of ${fields.join(", ")}`);
  if (set.length > 1) {
    errors.forbidden(`${path}.${set[1]}`, `may not be set together with ${set[0]}`);
  }
}
