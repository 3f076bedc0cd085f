import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import type { FieldErrors } from "../../field-error.ts";
import { jsonEqual } from "../../json-equal.ts";
import { byteLength, configKeyErrors } from "../../names.ts";
import { sentNullBytes } from "../../schema/as-sent.ts";
import { FIELD_IMMUTABLE } from "../../validation/common.ts";
import { ConfigMaps } from "./types.ts";

const MAX_SIZE_BYTES = 1024 * 1024;

export const configMaps = defineResource(ConfigMaps, {
  shortNames: ["cm"],
  table: [
    nameColumn(),
    column(
      "Data",
      (map) => Object.keys(map.data ?? {}).length + Object.keys(map.binaryData ?? {}).length,
    ),
    ageColumn(),
  ],
  strategy: {
    validate(map, errors) {
      for (const key of Object.keys(map.data ?? {})) {
        errors.invalidEach(`data[${key}]`, key, configKeyErrors(key));
        if (Object.hasOwn(map.binaryData ?? {}, key)) {
          errors.invalid(`data[${key}]`, key, "duplicate of key present in binaryData");
        }
      }
      for (const key of Object.keys(map.binaryData ?? {})) {
        errors.invalidEach(`binaryData[${key}]`, key, configKeyErrors(key));
      }
      const texts = Object.values(map.data ?? {}).map(byteLength);
      const size = [...texts, ...Object.values(map.binaryData ?? {}).map(decodedLength)].reduce(
        (sum, length) => sum + length,
        0,
      );
      if (size > MAX_SIZE_BYTES) errors.tooLong("", MAX_SIZE_BYTES);
    },
    checksUpdateFirst: true,
    validateUpdate: (map, old, errors) =>
      validateImmutable(map, old, errors, ["data", "binaryData"]),
  },
});

/** Returns the decoded length of a base64 string, in bytes. */
export const decodedLength = (text: string): number =>
  (text.length * 3) / 4 - (text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0);

/**
 * Validates an update of a ConfigMap or Secret. Once `immutable` is true, neither the data nor
 * `immutable` can change.
 */
export function validateImmutable<T extends { immutable?: boolean }>(
  obj: T,
  old: T,
  errors: FieldErrors,
  fields: (keyof T & string)[],
): void {
  if (!old.immutable) return;
  if (!obj.immutable) errors.forbidden("immutable", "field is immutable when `immutable` is set");
  for (const field of fields) {
    if (!jsonEqual(obj[field], old[field]) || sentNullBytes(obj[field])) {
      errors.forbidden(field, `${FIELD_IMMUTABLE} when \`immutable\` is set`);
    }
  }
}
