/**
 * Rules for lists and names that the kinds of resource.k8s.io share (upstream:
 * pkg/apis/resource/validation).
 */

import type { FieldErrors } from "../../field-error.ts";
import { byteLength, dns1123LabelErrors, dns1123SubdomainErrors } from "../../names.ts";
import { csiDriverName as driverName } from "../core/pod-spec/validation/volume-sources.ts";

const MAX_POOL_BYTES = 253;
const MAX_IDENTIFIER_BYTES = 32;
const C_IDENTIFIER = /^[A-Za-z_][A-Za-z0-9_]*$/;
const C_IDENTIFIER_RULE =
  "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is '[A-Za-z_][A-Za-z0-9_]*')";

/**
 * Validates a list's length, then each item, then that keys are unique.
 * @param shown the value to show in a Duplicate error; by default the key
 */
export function validateList<T>(
  items: readonly T[],
  field: string,
  max: number,
  errors: FieldErrors,
  check: (item: T, at: string) => void,
  getKey?: (item: T) => string,
  shown?: (item: T) => unknown,
): void {
  if (items.length > max) return errors.tooMany(field, items.length, max);
  items.forEach((item, index) => {
    check(item, `${field}[${index}]`);
  });
  if (!getKey) return;
  const seen = new Set<string>();
  items.forEach((item, index) => {
    const key = getKey(item);
    if (seen.has(key)) errors.duplicate(`${field}[${index}]`, shown ? shown(item) : key);
    seen.add(key);
  });
}

/** Validates a name that upstream reports as Invalid, not Required, if it is missing. */
export const dnsLabel = (name: string | undefined, field: string, errors: FieldErrors): void =>
  errors.invalidEach(field, name ?? "", dns1123LabelErrors(name ?? ""));

export function labelName(name: string | undefined, field: string, errors: FieldErrors): void {
  if (!name) {
    errors.required(field);
  } else {
    errors.invalidEach(field, name, dns1123LabelErrors(name));
  }
}

export function poolName(name: string | undefined, field: string, errors: FieldErrors): void {
  if (!name) return errors.required(field);
  if (byteLength(name) > MAX_POOL_BYTES) errors.tooLong(field, MAX_POOL_BYTES);
  for (const part of name.split("/")) errors.invalidEach(field, part, dns1123SubdomainErrors(part));
}

/** Validates the name of an attribute, such as "model" or "gpu.example.com/model". */
export function attributeName(
  name: string,
  field: string,
  errors: FieldErrors,
  { requiresDomain = false } = {},
): void {
  const [first = "", second] = name.split("/");
  const id = second ?? first;
  if (second !== undefined && !first) {
    errors.invalid(field, "", "the domain must not be empty");
  } else if (second !== undefined) {
    driverName(first, field, errors);
  }
  if (!id && second !== undefined) {
    errors.invalid(field, "", "the name must not be empty");
  } else {
    if (byteLength(id) > MAX_IDENTIFIER_BYTES) errors.tooLong(field, MAX_IDENTIFIER_BYTES);
    if (!C_IDENTIFIER.test(id)) errors.invalid(field, id, C_IDENTIFIER_RULE);
  }
  if (requiresDomain && second === undefined) {
    errors.invalid(
      field,
      name,
      "a fully qualified name must be a domain and a name separated by a slash",
    );
  }
}
