/** Validates custom resources by their OpenAPI schema, with the messages of kube-openapi's validator. */
import { wholeNumber } from "@flotilla/base";
import { FieldErrors } from "../field-error.ts";
import { jsonEqual } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import type { Int64 } from "../types.ts";
import { hasFormat, isInRange, isKnownFormat, numberFormat } from "./formats.ts";
import { matchesPattern } from "./regex.ts";
import type { JsonSchema } from "./structural.ts";

/**
 * Checks the value and adds what is wrong to `errors`.
 * @param path path of the value, or "" for the object itself
 * @param hasFormats whether a format counts for a type. Upstream ignores unknown formats in objects, but not in a schema's defaults
 */
export function validateValue(schema: JsonSchema, value: unknown, path: string, errors: FieldErrors, hasFormats = isKnownFormat): void {
  validateType(schema, value, path, errors, hasFormats);
  if (value === null) return validateEnum(schema, value, path, errors);
  validateLogic(schema, value, path, errors);
  if (typeof value === "string") validateString(schema, value, path, errors);
  else if (typeof value === "number" || typeof value === "bigint") validateNumber(schema, value, path, errors);
  else if (Array.isArray(value)) validateList(schema, value, path, errors, hasFormats);
  validateEnum(schema, value, path, errors);
  if (isObject(value)) validateMembers(schema, value, path, errors, hasFormats);
}

function typeOf(value: unknown): string {
  if (value === null) return "null";
  if (Array.isArray(value)) return "array";
  if (typeof value === "number") return Number.isInteger(value) ? "integer" : "number";
  if (typeof value === "bigint") return "integer";
  return typeof value;
}

/** The formats that Go's numbers have. Other values have none. */
const GO_FORMATS: Record<string, string> = { integer: "int64", number: "float64" };

function validateType(schema: JsonSchema, value: unknown, path: string, errors: FieldErrors, hasFormats: typeof isKnownFormat): void {
  const type = typeOf(value);
  const wanted: string[] = schema["x-kubernetes-int-or-string"] ? ["integer", "string"] : schema["type"] ? [schema["type"]] : [];
  const format = schema["format"] && hasFormats(schema["type"] ?? "", schema["format"]) ? schema["format"] : "";
  const refuse = (expected: string, actual: string) =>
    errors.typeInvalid(path, actual, `${path} in body must be of type ${expected}: ${JSON.stringify(actual)}`);
  if (value === null) {
    if (wanted.length > 0 && !schema["nullable"]) refuse(wanted.join(), "null");
    return;
  }
  const isRight = wanted.includes(type) || (type === "integer" && wanted.includes("number"));
  if (isRight || (wanted.length === 0 && format === "")) return;
  const isText = type === "string" || type === "array";
  if (format === "") refuse(wanted.join(), type);
  // With a format, upstream names that instead of the type. It accepts texts and lists, unless a number is wanted.
  else if (!isText && format !== GO_FORMATS[type]) refuse(format, GO_FORMATS[type] ?? "");
  else if (!isText || wanted.includes("number") || wanted.includes("integer")) refuse(wanted.join(), type);
}

function validateEnum(schema: JsonSchema, value: unknown, path: string, errors: FieldErrors): void {
  const values: unknown[] | undefined = schema["enum"];
  if (!values || values.some((allowed) => jsonEqual(allowed, value))) return;
  const shown = values.map((allowed) => (typeof allowed === "string" ? allowed : JSON.stringify(allowed)));
  errors.notSupported(path, value, shown);
}

function validateString(schema: JsonSchema, value: string, path: string, errors: FieldErrors): void {
  const { maxLength, minLength, pattern, format } = schema;
  const length = [...value].length;
  if (maxLength !== undefined && length > maxLength) errors.tooLong(path, maxLength);
  else if (minLength !== undefined && length < minLength)
    errors.invalid(path, value, `${path} in body should be at least ${minLength} chars long`);
  else if (pattern && !matchesPattern(pattern, value)) errors.invalid(path, value, `${path} in body should match '${pattern}'`);
  if (format && !hasFormat(format, value))
    errors.typeInvalid(path, value, `${path} in body must be of type ${format}: ${JSON.stringify(value)}`);
}

function validateNumber(schema: JsonSchema, value: Int64, path: string, errors: FieldErrors): void {
  const { type = "", exclusiveMaximum, exclusiveMinimum } = schema;
  const format = numberFormat(type, schema["format"]);
  const fits = (what: string, number: Int64): boolean => {
    if (schema["x-kubernetes-int-or-string"] || isInRange(type, format, number)) return true;
    const shown = format ? `with format ${format}` : "(default format)";
    errors.invalidUnnamed(path, `${what} value must be of type ${type} ${shown} in ${path}`);
    return false;
  };
  // A limit that doesn't fit the type, such as 1.5 for an integer, refuses every value.
  const limit = (what: string, given: Int64 | undefined) => (given === undefined || !fits(what, given) ? given : limitOf(given, value));
  fits("Checked", value);
  const multipleOf = limit("MultipleOf", schema["multipleOf"]);
  if (multipleOf !== undefined) validateMultiple(value, multipleOf, path, errors);
  const minimum = limit("Minimum boundary", schema["minimum"]);
  if (minimum !== undefined && (exclusiveMinimum ? value <= minimum : value < minimum)) {
    errors.invalid(path, value, `${path} in body should be greater than ${exclusiveMinimum ? "" : "or equal to "}${minimum}`);
  }
  const maximum = limit("Maximum boundary", schema["maximum"]);
  if (maximum !== undefined && (exclusiveMaximum ? value >= maximum : value > maximum)) {
    errors.invalid(path, value, `${path} in body should be less than ${exclusiveMaximum ? "" : "or equal to "}${maximum}`);
  }
}

function validateMultiple(value: Int64, multipleOf: Int64, path: string, errors: FieldErrors): void {
  if (multipleOf <= 0) errors.invalid(path, multipleOf, `factor MultipleOf declared for ${path} must be positive: ${multipleOf}`);
  else if (!isMultiple(value, multipleOf)) errors.invalid(path, value, `${path} in body should be a multiple of ${multipleOf}`);
}

/** Returns a limit in the form in which upstream compares it: limits are floating-point, but those of whole numbers lose their fraction. */
function limitOf(limit: Int64, value: Int64): Int64 {
  if (typeof value === "number" && !Number.isInteger(value)) return Number(limit);
  const whole = Math.trunc(Number(limit));
  return Math.abs(whole) <= 2 ** 63 ? wholeNumber(BigInt(whole)) : whole;
}

function isMultiple(value: Int64, of: Int64): boolean {
  if ([value, of].every((one) => typeof one === "bigint" || Number.isInteger(one))) return BigInt(value) % BigInt(of) === 0n;
  const quotient = Number(value) / Number(of);
  return Math.abs(quotient - Math.round(quotient)) < 1e-9 * Math.max(1, Math.abs(quotient));
}

function validateList(schema: JsonSchema, value: unknown[], path: string, errors: FieldErrors, hasFormats: typeof isKnownFormat): void {
  const { maxItems, minItems, uniqueItems, items } = schema;
  if (isObject(items)) for (const [index, item] of value.entries()) validateValue(items, item, `${path}[${index}]`, errors, hasFormats);
  if (minItems !== undefined && value.length < minItems)
    errors.invalid(path, value.length, `${path} in body should have at least ${minItems} items`);
  if (maxItems !== undefined && value.length > maxItems) errors.tooMany(path, value.length, maxItems);
  if (uniqueItems && value.some((item, index) => value.findIndex((other) => jsonEqual(item, other)) < index)) {
    errors.invalid(path, value, `${path} in body shouldn't contain duplicates`);
  }
}

const child = (path: string, name: string): string => (path === "" ? name : `${path}.${name}`);

function validateMembers(
  schema: JsonSchema,
  value: Record<string, unknown>,
  path: string,
  errors: FieldErrors,
  hasFormats: typeof isKnownFormat,
): void {
  const { maxProperties, minProperties, required, properties, additionalProperties } = schema;
  const names = Object.keys(value);
  if (minProperties !== undefined && names.length < minProperties)
    errors.invalid(path, names.length, `${path} in body should have at least ${minProperties} properties`);
  if (maxProperties !== undefined && names.length > maxProperties) errors.tooMany(path, names.length, maxProperties);
  for (const name of names) {
    const property = isObject(properties) && Object.hasOwn(properties, name) ? properties[name] : undefined;
    const member = property ?? (isObject(additionalProperties) ? additionalProperties : undefined);
    if (isObject(member)) validateValue(member, value[name], child(path, name), errors, hasFormats);
    else if (additionalProperties === false) errors.forbidden(child(path, name), `${child(path, name)} in body is a forbidden property`);
  }
  for (const name of (required as string[] | undefined) ?? []) if (value[name] === undefined) errors.required(child(path, name));
}

function validateLogic(schema: JsonSchema, value: unknown, path: string, errors: FieldErrors): void {
  const { allOf, anyOf, oneOf, not } = schema;
  const name = JSON.stringify(path);
  if (anyOf?.length) {
    const attempts = (anyOf as JsonSchema[]).map((part) => attempt(part, value, path));
    if (!attempts.some(({ empty }) => empty)) {
      errors.invalid("<nil>", "", `${name} must validate at least one schema (anyOf)`);
      errors.list.push(...closest(attempts).list);
    }
  }
  if (oneOf?.length) {
    const attempts = (oneOf as JsonSchema[]).map((part) => attempt(part, value, path));
    const valid = attempts.filter(({ empty }) => empty).length;
    const found = valid === 0 ? "Found none valid" : `Found ${valid} valid alternatives`;
    if (valid !== 1) errors.invalid("<nil>", "", `${name} must validate one and only one schema (oneOf). ${found}`);
    if (valid === 0) errors.list.push(...closest(attempts).list);
  }
  const failing = ((allOf ?? []) as JsonSchema[]).map((part) => attempt(part, value, path)).filter(({ empty }) => !empty);
  if (failing.length > 0) {
    for (const { list } of failing) errors.list.push(...list);
    const none = failing.length === allOf.length ? ". None validated" : "";
    errors.invalid("<nil>", "", `${name} must validate all the schemas (allOf)${none}`);
  }
  if (not && attempt(not, value, path).empty) errors.invalid("<nil>", "", `${name} must not validate the schema (not)`);
}

function attempt(schema: JsonSchema, value: unknown, path: string): FieldErrors {
  const errors = new FieldErrors();
  validateValue(schema, value, path, errors);
  return errors;
}

/** Returns the errors of the alternative that has the fewest, because they say best what is missing. */
const closest = (attempts: FieldErrors[]): FieldErrors =>
  attempts.reduce((best, next) => (next.list.length < best.list.length ? next : best));
