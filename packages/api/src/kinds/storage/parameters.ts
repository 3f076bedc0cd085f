/** Validates the parameters that StorageClasses and VolumeAttributesClasses pass to a driver. */
import type { FieldErrors } from "../../field-error.ts";
import { byteLength, qualifiedNameErrors } from "../../names.ts";

const MAX_COUNT = 512;
const MAX_BYTES = 256 * 1024;

export function validateProvisioner(
  name: string | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (!name) {
    errors.required(field);
  } else {
    errors.invalidEach(field, name.toLowerCase(), qualifiedNameErrors(name.toLowerCase()));
  }
}

export function validateParameters(parameters: Record<string, string>, errors: FieldErrors): void {
  const entries = Object.entries(parameters);
  if (entries.length > MAX_COUNT) return errors.tooLong("parameters", MAX_COUNT);
  for (const [key] of entries) {
    if (key === "") errors.invalid("parameters", key, "field can not be empty.");
  }
  if (
    entries.reduce((sum, [key, value]) => sum + byteLength(key) + byteLength(value), 0) > MAX_BYTES
  ) {
    errors.tooLong("parameters", MAX_BYTES);
  }
}
