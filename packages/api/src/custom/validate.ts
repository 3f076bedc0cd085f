/**
 * Validates custom resources by their OpenAPI schema, with the messages of kube-openapi's
 * validator.
 */
import { normalizeInt64 } from "@flotilla/base";
import { FieldErrors } from "../field-error.ts";
import { jsonEqual } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import type { Int64 } from "../types.ts";
import { hasFormat, isInRange, isKnownFormat, numberFormat } from "./formats.ts";
import { getOwn, isUnchanged, memberSchema, oldItems } from "./ratchet.ts";
import { matchesPattern } from "./regex.ts";
import type { JsonSchema } from "./structural.ts";
import { spendTime } from "./time-slice.ts";

interface Options {
  /** The value before an update. Unchanged values may stay invalid (ratcheting, KEP-4008). */
  old?: unknown;
  /**
   * Whether the value is a schema's default. Upstream doesn't ignore unknown formats there, and
   * allows any type for an int-or-string.
   */
  isDefault?: boolean;
}

/** The result of one validation. */
class ValidationResult {
  readonly errors = new FieldErrors();
  readonly isDefault: boolean;
  /**
   * Incremented by each check. If all alternatives fail, upstream reports the one with the highest
   * score.
   */
  score = 0;

  constructor({ isDefault }: { isDefault: boolean }) {
    this.isDefault = isDefault;
  }

  take({ errors, score }: ValidationResult): void {
    this.errors.appendUntilFull(errors.list);
    this.score += score;
  }
}

/** The base score of a value of each type. */
const SCORES: Record<string, number> = {
  null: 0,
  boolean: 4,
  string: 5,
  object: 5,
  integer: 6,
  number: 6,
  array: 6,
};

/**
 * Validates the value and appends to `errors`.
 * @param path path of the value, or "" for the object itself
 */
export function validateValue(
  schema: JsonSchema,
  value: unknown,
  path: string,
  errors: FieldErrors,
  options: Options = {},
): void {
  let run = attempt(schema, value, undefined, path, options.isDefault);
  // Correlating old values is expensive and most values are valid, so it is only done after a
  // failure.
  if (!run.errors.empty && options.old !== undefined) {
    run = attempt(schema, value, options.old, path, options.isDefault);
  }
  for (const error of run.errors.list) errors.list.push(error);
}

/**
 * Validates a value against a subschema that upstream uses on its own. Field paths are prefixed
 * with `path`, but messages aren't.
 */
export function validatePart(
  schema: JsonSchema,
  value: unknown,
  path: string,
  errors: FieldErrors,
  options: Options,
): void {
  const found = new FieldErrors();
  validateValue(schema, value, "", found, options);
  for (const { message, type, field } of found.list) {
    errors.list.push({
      type,
      message,
      field: field === "" || field === "<nil>" ? path : `${path}.${field}`,
    });
  }
}

function attempt(
  schema: JsonSchema,
  value: unknown,
  old: unknown,
  path: string,
  isDefault = false,
): ValidationResult {
  const run = new ValidationResult({ isDefault });
  validateNode(schema, value, old, path, run);
  return run;
}

/** Estimates the time for the keywords of one schema, without its patterns and subschemas. */
function estimateMicroseconds(schema: JsonSchema, value: unknown): number {
  const allowed = schema["enum"] ?? [];
  const required = schema["required"] ?? [];
  const characters = typeof value === "string" ? value.length : 0;
  const items = Array.isArray(value) ? value.length : 0;
  const members = isObject(value) ? Object.keys(value).length : items;
  return 1 + characters / 50 + (required.length + (1 + allowed.length) * (1 + members)) / 5;
}

function validateNode(
  schema: JsonSchema,
  value: unknown,
  old: unknown,
  path: string,
  run: ValidationResult,
): void {
  spendTime(estimateMicroseconds(schema, value));
  const { errors } = run;
  const errorsBefore = errors.list.length;
  const type = schema["x-kubernetes-int-or-string"] ? "" : (schema["type"] ?? "");
  const format =
    schema["format"] && (run.isDefault || isKnownFormat(type, schema["format"]))
      ? schema["format"]
      : "";
  if (!run.isDefault || !schema["x-kubernetes-int-or-string"]) {
    validateType(schema, format, value, path, errors);
  }
  run.score += SCORES[getJsonType(value)]!;
  if (type || format) run.score += errors.list.length === errorsBefore ? 2 : 1;
  if (format && typeof value === "string") run.score++;
  if (value !== null) validateLogic(schema, value, path, run);
  if (typeof value === "string") {
    validateString(schema, format, value, path, errors);
  } else if (typeof value === "number" || typeof value === "bigint") {
    validateNumber(schema, value, path, errors);
  } else if (Array.isArray(value)) {
    validateList(schema, value, old, path, run);
  }
  validateEnum(schema, value, path, errors);
  if (isObject(value)) validateMembers(schema, value, old, path, run);
  if (errors.list.length > errorsBefore && isUnchanged(schema, value, old)) {
    errors.list.length = errorsBefore;
  }
}

function getJsonType(value: unknown): string {
  if (value === null) return "null";
  if (Array.isArray(value)) return "array";
  if (typeof value === "number") {
    return isInRange("integer", undefined, value) ? "integer" : "number";
  }
  if (typeof value === "bigint") return "integer";
  return typeof value;
}

/** The formats that Go's numbers have. Other values have none. */
const GO_FORMATS: Record<string, string> = { integer: "int64", number: "float64" };

function validateType(
  schema: JsonSchema,
  format: string,
  value: unknown,
  path: string,
  errors: FieldErrors,
): void {
  const type = getJsonType(value);
  const allowedTypes: string[] = schema["x-kubernetes-int-or-string"]
    ? ["integer", "string"]
    : schema["type"]
      ? [schema["type"]]
      : [];

  const reject = (expected: string, actual: string) =>
    errors.typeInvalid(
      path,
      actual,
      `${path} in body must be of type ${expected}: ${JSON.stringify(actual)}`,
    );

  if (value === null) {
    if (allowedTypes.length > 0 && !schema["nullable"]) reject(allowedTypes.join(), "null");
    return;
  }

  const isValidType =
    allowedTypes.includes(type) || (type === "integer" && allowedTypes.includes("number"));
  if (isValidType || (allowedTypes.length === 0 && format === "")) return;
  const isString = type === "string" || type === "array";
  if (format === "") {
    reject(allowedTypes.join(), type);
  }
  // With a format, upstream reports the format instead of the type. It accepts strings and lists,
  // unless a number is expected.
  else if (!isString && format !== GO_FORMATS[type]) {
    reject(format, GO_FORMATS[type] ?? "");
  } else if (!isString || allowedTypes.includes("number") || allowedTypes.includes("integer")) {
    reject(allowedTypes.join(), type);
  }
}

function validateEnum(schema: JsonSchema, value: unknown, path: string, errors: FieldErrors): void {
  const values: unknown[] | undefined = schema["enum"];
  // As in upstream, null is rejected even if it is in the enum.
  if (!values || (value !== null && values.some((allowed) => jsonEqual(allowed, value)))) return;
  const formatted = values.map((allowed) =>
    typeof allowed === "string" ? allowed : JSON.stringify(allowed),
  );
  errors.notSupported(path, value, formatted);
}

function validateString(
  schema: JsonSchema,
  format: string,
  value: string,
  path: string,
  errors: FieldErrors,
): void {
  const { maxLength, minLength, pattern } = schema;
  const length = maxLength === undefined && minLength === undefined ? 0 : [...value].length;
  if (maxLength !== undefined && length > maxLength) {
    errors.tooLong(path, maxLength);
  } else if (minLength !== undefined && length < minLength) {
    errors.invalid(path, value, `${path} in body should be at least ${minLength} chars long`);
  } else if (pattern && !matchesPattern(pattern, value)) {
    errors.invalid(path, value, `${path} in body should match '${pattern}'`);
  }
  if (format && !hasFormat(format, value)) {
    errors.typeInvalid(
      path,
      value,
      `${path} in body must be of type ${format}: ${JSON.stringify(value)}`,
    );
  }
}

function validateNumber(schema: JsonSchema, value: Int64, path: string, errors: FieldErrors): void {
  const { type = "", exclusiveMaximum, exclusiveMinimum } = schema;
  const format = numberFormat(type, schema["format"]);

  const fits = (what: string, number: Int64): boolean => {
    if (schema["x-kubernetes-int-or-string"] || isInRange(type, format, number)) return true;
    const formatted = format ? `with format ${format}` : "(default format)";
    errors.invalid("<nil>", "", `${what} value must be of type ${type} ${formatted} in ${path}`);
    return false;
  };
  // A bound that doesn't fit the type, such as 1.5 for an integer, rejects every value.
  const limit = (what: string, given: Int64 | undefined) =>
    given === undefined || !fits(what, given) ? given : normalizeLimit(given, value);

  fits("Checked", value);
  const multipleOf = limit("MultipleOf", schema["multipleOf"]);
  if (multipleOf !== undefined) validateMultiple(value, multipleOf, path, errors);

  const minimum = limit("Minimum boundary", schema["minimum"]);
  if (minimum !== undefined && (exclusiveMinimum ? value <= minimum : value < minimum)) {
    errors.invalid(
      path,
      value,
      `${path} in body should be greater than ${exclusiveMinimum ? "" : "or equal to "}${minimum}`,
    );
  }

  const maximum = limit("Maximum boundary", schema["maximum"]);
  if (maximum !== undefined && (exclusiveMaximum ? value >= maximum : value > maximum)) {
    errors.invalid(
      path,
      value,
      `${path} in body should be less than ${exclusiveMaximum ? "" : "or equal to "}${maximum}`,
    );
  }
}

function validateMultiple(
  value: Int64,
  multipleOf: Int64,
  path: string,
  errors: FieldErrors,
): void {
  if (multipleOf <= 0) {
    errors.invalid(
      path,
      multipleOf,
      `factor MultipleOf declared for ${path} must be positive: ${multipleOf}`,
    );
  } else if (!isMultiple(value, multipleOf)) {
    errors.invalid(path, value, `${path} in body should be a multiple of ${multipleOf}`);
  }
}

/**
 * Returns a bound as upstream compares it: bounds are floats, but are truncated when the value is
 * an integer.
 */
function normalizeLimit(limit: Int64, value: Int64): Int64 {
  if (typeof value === "number" && !Number.isInteger(value)) return Number(limit);
  const integer = Math.trunc(Number(limit));
  return Math.abs(integer) <= 2 ** 63 ? normalizeInt64(BigInt(integer)) : integer;
}

function isMultiple(value: Int64, of: Int64): boolean {
  if ([value, of].every((one) => typeof one === "bigint" || Number.isInteger(one))) {
    return BigInt(value) % BigInt(of) === 0n;
  }
  const quotient = Number(value) / Number(of);
  const integer = Math.round(quotient);
  return quotient === integer || Math.abs(quotient - integer) < 1e-9 * Math.abs(integer);
}

function validateList(
  schema: JsonSchema,
  value: unknown[],
  old: unknown,
  path: string,
  run: ValidationResult,
): void {
  const { maxItems, minItems, uniqueItems, items } = schema;
  const { errors } = run;
  const oldItem = oldItems(schema, old);
  if (isObject(items)) {
    for (const [index, item] of value.entries()) {
      validateNode(items, item, oldItem(item), `${path}[${index}]`, run);
    }
  }
  if (minItems !== undefined && value.length < minItems) {
    errors.invalid(path, value.length, `${path} in body should have at least ${minItems} items`);
  }
  if (maxItems !== undefined && value.length > maxItems) {
    errors.tooMany(path, value.length, maxItems);
  }
  if (
    uniqueItems &&
    value.some((item, index) => value.findIndex((other) => jsonEqual(item, other)) < index)
  ) {
    errors.invalid(path, value, `${path} in body shouldn't contain duplicates`);
  }
}

const child = (path: string, name: string): string => (path === "" ? name : `${path}.${name}`);

function validateMembers(
  schema: JsonSchema,
  value: Record<string, unknown>,
  old: unknown,
  path: string,
  run: ValidationResult,
): void {
  const { maxProperties, minProperties, required = [], additionalProperties } = schema;
  const { errors } = run;
  const names = Object.keys(value);
  if (minProperties !== undefined && names.length < minProperties) {
    errors.invalid(
      path,
      names.length,
      `${path} in body should have at least ${minProperties} properties`,
    );
  }
  if (maxProperties !== undefined && names.length > maxProperties) {
    errors.tooMany(path, names.length, maxProperties);
  }
  for (const name of names) {
    const member = memberSchema(schema, name);
    if (member) {
      validateNode(member, value[name], getOwn(old, name), child(path, name), run);
    } else if (additionalProperties === false) {
      errors.invalid(path, name, `${path}.${name} in body is a forbidden property`);
    }
  }
  for (const name of required as string[]) {
    if (getOwn(value, name) === undefined) errors.required(child(path, name));
  }
}

/**
 * Validates a value against allOf, anyOf, oneOf and not. Their subschemas aren't correlated with
 * the old value, so their errors are ratcheted only if the entire value is unchanged.
 */
function validateLogic(
  schema: JsonSchema,
  value: unknown,
  path: string,
  run: ValidationResult,
): void {
  const { allOf, anyOf, oneOf, not } = schema;
  const tryPart = (part: JsonSchema) => attempt(part, value, undefined, path);
  const reject = (problem: string) =>
    run.errors.invalid("<nil>", "", `${JSON.stringify(path)} must ${problem}`);

  if (anyOf?.length) {
    const { best, validCount } = tryAlternatives(anyOf, tryPart);
    if (validCount === 0) reject("validate at least one schema (anyOf)");
    run.take(best);
  }

  if (oneOf?.length) {
    const { best, validCount } = tryAlternatives(oneOf, tryPart);
    const found = validCount === 0 ? "Found none valid" : `Found ${validCount} valid alternatives`;
    if (validCount !== 1) reject(`validate one and only one schema (oneOf). ${found}`);
    if (validCount <= 1) run.take(best);
  }

  if (allOf?.length) {
    const all = new ValidationResult({ isDefault: false });
    let isAnyValid = false;
    for (const part of allOf) {
      const result = tryPart(part);
      isAnyValid ||= isValid(result);
      all.take(result);
    }
    run.take(all);
    if (!isValid(all)) {
      reject(`validate all the schemas (allOf)${isAnyValid ? "" : ". None validated"}`);
    }
  }

  if (not && isValid(tryPart(not))) reject("not validate the schema (not)");
}

const isValid = ({ errors }: ValidationResult): boolean => errors.empty;

/**
 * Returns the first valid result, or else the one with the highest score. It keeps no others,
 * because each may quote the whole value.
 */
function tryAlternatives(
  [first, ...others]: [JsonSchema, ...JsonSchema[]],
  tryPart: (part: JsonSchema) => ValidationResult,
): { best: ValidationResult; validCount: number } {
  let best = tryPart(first);
  let validCount = isValid(best) ? 1 : 0;
  for (const part of others) {
    const next = tryPart(part);
    if (validCount === 0 && (isValid(next) || next.score > best.score)) best = next;
    if (isValid(next)) validCount++;
  }
  return { best, validCount };
}
