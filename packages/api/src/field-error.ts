import { getOrInsert } from "@flotilla/base";
import { escapedAsInGo } from "./json-text.ts";
import { MAX_MESSAGES, MAX_MESSAGES_CHARS } from "./limits.ts";
import { type ApiError, apiError, type StatusCause } from "./status.ts";

/** The error types (upstream: field.ErrorType) and their message prefixes. */
const TYPES = {
  FieldValueNotFound: "Not found",
  FieldValueRequired: "Required value",
  FieldValueDuplicate: "Duplicate value",
  FieldValueInvalid: "Invalid value",
  FieldValueNotSupported: "Unsupported value",
  FieldValueForbidden: "Forbidden",
  FieldValueTooLong: "Too long",
  FieldValueTooMany: "Too many",
  FieldValueTypeInvalid: "Invalid value",
  InternalError: "Internal error",
} as const;

export type FieldErrorType = keyof typeof TYPES;

export interface FieldError {
  readonly type: FieldErrorType;
  readonly field: string;
  /**
   * On update, the error is tolerated if the stored object has one of these values at this path.
   * The errors in `instead` then apply.
   */
  readonly ratchetedValues?: {
    path: readonly string[];
    values: readonly unknown[];
    instead?: readonly FieldError[];
  };
  /** The message without the field, such as `Invalid value: "x": must be …`. */
  readonly message: string;
}

/**
 * A placeholder for errors beyond the response limit. It counts like any other, but costs nothing
 * to format.
 */
const OMITTED: FieldError = {
  type: "FieldValueInvalid",
  field: "<nil>",
  message: "Invalid value: further errors are omitted",
};

/**
 * The number of errors at which validation may be aborted. It is higher than MAX_MESSAGES, because
 * an update tolerates some errors that the stored object also has.
 */
const MAX_FOUND = 5 * MAX_MESSAGES;
/** Beyond this many errors, `insert` appends instead of searching for upstream's order. */
const MAX_ORDERED = 200;

/**
 * Collects the errors that validation finds. Fields are given as paths such as
 * `spec.containers[0].name`.
 */
export class FieldErrors {
  readonly list: FieldError[] = [];
  private chars = 0;
  private readonly abortError: (() => Error) | undefined;

  /**
   * @param abortError returns the error that aborts validation once it has found far more errors
   *   than a response can hold
   */
  constructor(abortError?: () => Error) {
    this.abortError = abortError;
  }

  /** Whether further errors are only counted, so that their messages needn't be prepared. */
  get isFull(): boolean {
    return this.list.length >= MAX_MESSAGES || (this.chars >= MAX_MESSAGES_CHARS && !this.empty);
  }

  get empty(): boolean {
    return this.list.length === 0;
  }

  notFound(field: string, value: unknown, detail = ""): void {
    this.add("FieldValueNotFound", field, () => `: ${show(value)}${detailSuffix(detail)}`);
  }

  required(field: string, detail = ""): void {
    this.add("FieldValueRequired", field, () => detailSuffix(detail));
  }

  duplicate(field: string, value: unknown, detail?: string): void {
    this.add(
      "FieldValueDuplicate",
      field,
      () => `: ${show(value)}${detail === undefined ? "" : `: ${detail}`}`,
    );
  }

  /**
   * Adds a Duplicate error without the value, for fields whose value would be too long for a
   * message.
   */
  duplicateOmitValue(field: string): void {
    this.add("FieldValueDuplicate", field, () => "");
  }

  invalid(field: string, value: unknown, detail: string): void {
    this.add("FieldValueInvalid", field, () => `: ${show(value)}${detailSuffix(detail)}`);
  }

  /**
   * Adds an Invalid error without the value, for fields whose value would be too long for a
   * message.
   */
  invalidOmitValue(field: string, detail: string): void {
    this.add("FieldValueInvalid", field, () => detailSuffix(detail));
  }

  /** Adds an Invalid error for each detail. */
  invalidEach(field: string, value: unknown, details: readonly string[]): void {
    for (const detail of details) this.invalid(field, value, detail);
  }

  /**
   * Adds Invalid errors for a string or number that older servers accepted.
   * @param path the value's path, if it can't be derived from `field`
   * @see withoutStored
   */
  invalidIfNew(
    field: string,
    value: string | number,
    details: readonly string[],
    path: readonly string[] = namesIn(field),
  ): void {
    for (const detail of details) {
      this.invalid(field, value, detail);
      this.ratchetLast({ path, values: [value] });
    }
  }

  /**
   * Validates a field some of whose values are behind a disabled feature gate. Only the `supported`
   * values are allowed, unless the stored object already uses the field; an update may then set any
   * value in `all`.
   */
  oneOfIfUnused(
    field: string,
    value: string | undefined,
    supported: readonly string[],
    all: readonly string[],
  ): void {
    if (value === undefined || supported.includes(value)) return;
    const ifUsed = new FieldErrors();
    if (!all.includes(value)) ifUsed.notSupported(field, value, all);
    this.notSupported(field, value, supported);
    this.ratchetLast({ path: namesIn(field), values: all, instead: ifUsed.list });
  }

  private ratchetLast(ratchetedValues: NonNullable<FieldError["ratchetedValues"]>): void {
    const last = this.list.pop();
    if (last) this.list.push({ ...last, ratchetedValues });
  }

  /**
   * Returns the errors that apply to an update of `old`. Invalid values that it already had are
   * tolerated (ratcheting).
   */
  withoutStored(old: unknown): FieldErrors {
    const kept = new FieldErrors();
    const stored = new Map<string, Set<unknown>>();
    const storedAt = (path: readonly string[]): Set<unknown> => {
      const key = JSON.stringify(path);
      return getOrInsert(stored, key, () => new Set(valuesAt(old, path)));
    };
    for (const error of this.list) {
      const { ratchetedValues } = error;
      if (ratchetedValues?.values.some((value) => storedAt(ratchetedValues.path).has(value))) {
        kept.list.push(...(ratchetedValues.instead ?? []));
      } else {
        kept.list.push(error);
      }
    }
    return kept;
  }

  /** Inserts errors before the first one that matches `isLater`, to reproduce upstream's order. */
  insert({ list }: FieldErrors, isLater: (error: FieldError) => boolean): void {
    if (list.length === 0) return;
    const at = this.list.length > MAX_ORDERED ? -1 : this.list.findIndex(isLater);
    const later = at < 0 ? [] : this.list.splice(at);
    this.append(list);
    this.append(later);
  }

  /**
   * Adds errors that were collected elsewhere. There can be too many for `push(...errors)`, which
   * overflows the stack.
   */
  append(errors: readonly FieldError[]): void {
    for (const error of errors) this.list.push(error);
  }

  /** Works like `append`, but one placeholder stands for all errors beyond the response limit. */
  appendUntilFull(errors: readonly FieldError[]): void {
    for (const { type, field, message } of errors) {
      const isLast = this.isFull;
      this.add(type, field, () => message.slice(TYPES[type].length));
      if (isLast) return;
    }
  }

  /**
   * Adds a NotSupported error. The message lists the supported values in the given order, which is
   * upstream's and not always alphabetical.
   */
  notSupported(field: string, value: unknown, supported: readonly string[]): void {
    const values = () =>
      supported.length > 0
        ? `: supported values: ${supported.map((s) => JSON.stringify(s)).join(", ")}`
        : "";
    this.add("FieldValueNotSupported", field, () => `: ${show(value)}${values()}`);
  }

  forbidden(field: string, detail: string): void {
    this.add("FieldValueForbidden", field, () => detailSuffix(detail));
  }

  /**
   * Adds a TooLong error.
   * @param max in bytes, as upstream counts
   */
  tooLong(field: string, max: number): void {
    this.add(
      "FieldValueTooLong",
      field,
      () => `: may not be more than ${max} ${max === 1 ? "byte" : "bytes"}`,
    );
  }

  tooMany(field: string, actual: number, max: number): void {
    this.add(
      "FieldValueTooMany",
      field,
      () => `: ${actual}: must have at most ${max} ${max === 1 ? "item" : "items"}`,
    );
  }

  typeInvalid(field: string, value: unknown, detail: string): void {
    this.add("FieldValueTypeInvalid", field, () => `: ${show(value)}${detailSuffix(detail)}`);
  }

  internal(field: string, detail: string): void {
    this.add("InternalError", field, () => detailSuffix(detail));
  }

  private add(type: FieldErrorType, field: string, rest: () => string): void {
    // Ratcheting removes errors again.
    if (this.empty) this.chars = 0;
    if (this.isFull) {
      if (this.abortError && this.list.length >= MAX_FOUND) throw this.abortError();
      this.list.push(OMITTED);
      return;
    }
    const message = TYPES[type] + rest();
    this.chars += field.length + message.length;
    this.list.push({ type, field, message });
  }
}

/**
 * Returns the field names in a path, such as subsets, addresses and ip for
 * "subsets[0].addresses[1].ip".
 */
const namesIn = (field: string): string[] => field.replace(/\[\d+\]/g, "").split(".");

/** Returns all values at a path, whichever list item they are in, because items may have moved. */
function valuesAt(value: unknown, [name, ...rest]: readonly string[]): unknown[] {
  if (Array.isArray(value)) {
    return value.flatMap((item) => valuesAt(item, name === undefined ? [] : [name, ...rest]));
  }
  if (name === undefined) return [value];
  return typeof value === "object" && value !== null
    ? valuesAt((value as Record<string, unknown>)[name], rest)
    : [];
}

const detailSuffix = (detail: string): string => (detail === "" ? "" : `: ${detail}`);

/**
 * Prints a value as upstream's messages do: strings in quotes, missing pointers as null, and
 * objects as JSON.
 */
function show(value: unknown): string {
  if (value === undefined) return "null";
  const text = JSON.stringify(value, sorted);
  return typeof value === "string" ? text : escapedAsInGo(text);
}

const MAPS = new Set(["annotations", "labels", "matchLabels", "nodeSelector"]);

/**
 * Orders the members of a value as Go prints them: struct fields in declaration order, and map
 * entries by key.
 */
function sorted(name: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if ("matchExpressions" in value && "matchLabels" in value) {
    const { matchLabels, matchExpressions } = value;
    return { matchLabels, matchExpressions };
  }
  if ("key" in value && "operator" in value) {
    const { key, operator, ...others } = value;
    return { key, operator, ...others };
  }
  if (!MAPS.has(name)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns as many errors as a response may have. If there are more, the last one says so. */
function shownErrors(errors: readonly FieldError[]): FieldError[] {
  const reported: FieldError[] = [];
  let chars = 0;
  for (const error of errors) {
    if (error.message === OMITTED.message) continue;
    reported.push(error);
    chars += error.field.length + error.message.length;
    if (reported.length >= MAX_MESSAGES || chars >= MAX_MESSAGES_CHARS) break;
  }
  return reported.length < errors.length ? [...reported, OMITTED] : reported;
}

/**
 * Returns an error with status 422 and one cause for each field error. kubectl prints the causes.
 */
export function invalidError(
  group: string,
  kind: string,
  name: string,
  errors: FieldErrors,
): ApiError {
  const seen = new Set<string>();
  const texts: string[] = [];
  const causes: StatusCause[] = [];
  for (const { type, field, message } of shownErrors(errors.list)) {
    causes.push({ reason: type, message, field });
    const text = `${field}: ${message}`;
    if (!seen.has(text)) texts.push(text);
    seen.add(text);
  }
  const summary = texts.length === 1 ? texts[0] : `[${texts.join(", ")}]`;
  const qualified = group === "" ? kind : `${kind}.${group}`;
  return apiError("Invalid", `${qualified} ${JSON.stringify(name)} is invalid: ${summary}`, {
    ...(name === "" ? {} : { name }),
    ...(group === "" ? {} : { group }),
    ...(kind === "" ? {} : { kind }),
    causes,
  });
}
