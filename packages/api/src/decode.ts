/**
 * Turns request bodies in JSON, YAML or protobuf into objects, and checks them against the schema.
 */

import { WireError } from "@flotilla/base/protobuf/reader.ts";
import {
  bodyText,
  countMembers,
  duplicateMembers,
  fieldProblems,
  parseJson,
} from "./decode/json.ts";
import { duplicateKeysError, readYaml } from "./decode/yaml-text.ts";
import type {
  CustomSchema,
  Decoded,
  DecodeOptions,
  FieldValidation,
  ResourceDefinition,
} from "./definition.ts";
import { cloneJson } from "./json-equal.ts";
import { ValueBudget } from "./limits.ts";
import { decodeEnvelope, PROTOBUF_MEDIA_TYPE } from "./protobuf/envelope.ts";
import { conform, DecodeError, isObject } from "./schema/conform.ts";
import { findStruct, getStruct } from "./schema/schema.ts";
import { type ApiError, apiError } from "./status.ts";
import type { KubeObject } from "./types.ts";

/** The kind that a body must have. */
export interface ExpectedKind {
  schema: string;
  group: string;
  version: string;
  kind: string;
  custom?: CustomSchema;
  /** Other group versions in which clients may send this kind. */
  alsoIn?: readonly string[];
  /**
   * Whether clients may send this kind with any apiVersion. Every API group has its own
   * DeleteOptions.
   */
  inEveryGroup?: boolean;
}

/**
 * Reads a request's body as an object of exactly this kind. Missing kind and apiVersion are filled
 * in, nulls and unknown fields are dropped; `fieldValidation` says whether unknown and duplicate
 * fields are errors, warnings or neither.
 * @throws ApiError BadRequest
 */
export function decodeBody(
  def: ResourceDefinition,
  body: Uint8Array,
  options: DecodeOptions = {},
): Decoded {
  return decodeAs(def, body, options);
}

/**
 * Reads a body that is not an object of a definition but of another type in the schema, such as
 * "meta/v1.DeleteOptions".
 */
export function decodeAs(
  expected: ExpectedKind,
  body: Uint8Array,
  options: DecodeOptions = {},
): Decoded {
  try {
    const mediaType = options.contentType?.split(";")[0]?.trim();
    if (mediaType === PROTOBUF_MEDIA_TYPE) {
      return { object: fromProtobuf(expected, body), warnings: [] };
    }
    if (mediaType === "application/yaml") {
      return fromYaml(expected, bodyText(body), options.fieldValidation);
    }
    if (mediaType && mediaType.toLowerCase() !== "application/json") throw unknownFormat(expected);
    const text = bodyText(body);
    return fromTree(expected, parseTree(expected, text), text, options.fieldValidation);
  } catch (error) {
    if (error instanceof RangeError) {
      throw apiError("BadRequest", `${expected.kind}: exceeded max depth`);
    }
    throw error;
  }
}

/**
 * Information about the source of a parsed tree: problems found so far, and how to build the error
 * if the tree is invalid.
 */
export interface TreeSource {
  /** Whether problems are reported sorted by field name, as for a document with sorted keys. */
  sorted?: boolean;
  problems?: readonly string[];
  /** Whether upstream converts this tree instead of decoding it (see `conform`). */
  converted?: boolean;
  reject?(problem: string): ApiError;
}

/**
 * Turns a parsed tree, such as the result of a patch, into an object of this kind. Changes the tree
 * in place.
 */
export function decodeTree(
  expected: ExpectedKind,
  tree: unknown,
  fieldValidation?: FieldValidation,
  source?: TreeSource,
): Decoded {
  return fromTree(expected, tree, undefined, fieldValidation, source);
}

/**
 * Checks the metadata of an object whose kind is unknown, and returns it without nulls and unknown
 * fields.
 * @throws ApiError BadRequest
 */
export function decodeMetadata(metadata: unknown): KubeObject["metadata"] {
  const copy = cloneJson(metadata);
  try {
    conform(getStruct("meta/v1.ObjectMeta"), copy);
    return copy as KubeObject["metadata"];
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw apiError("BadRequest", `metadata: ${error.message}`);
  }
}

function fromYaml(expected: ExpectedKind, text: string, mode: FieldValidation = "Ignore"): Decoded {
  const { tree, duplicates } = readYaml(text, mode !== "Ignore");
  const problems =
    mode === "Strict" && duplicates.length > 0 ? [duplicateKeysError(duplicates)] : duplicates;
  // Upstream turns YAML into JSON with sorted members before it looks for unknown fields.
  return fromTree(expected, tree, undefined, mode, { sorted: true, problems });
}

function parseTree(expected: ExpectedKind, text: string): unknown {
  try {
    return parseJson(text);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const problem = `couldn't get version/kind; json parse error: ${error.message}`;
    throw apiError(
      "BadRequest",
      `the object provided is unrecognized (must be of type ${expected.kind}): ${problem} (${summary(text)})`,
    );
  }
}

/** Returns the start of a body, for error messages. */
function summary(text: string): string {
  const bytes = new TextEncoder().encode(text.slice(0, 60));
  if (bytes.length === 0) return "<empty>";
  if (text.startsWith("{")) return text.length > 30 ? `${text.slice(0, 30)} ...` : text;
  const hex = Array.from(bytes.slice(0, 30), (byte) => byte.toString(16).padStart(2, "0")).join("");
  return text.length > 30 ? `${hex} ...` : hex;
}

function fromTree(
  expected: ExpectedKind,
  tree: unknown,
  text: string | undefined,
  mode: FieldValidation = "Ignore",
  {
    problems: known = [],
    sorted = false,
    converted = false,
    reject = (problem) => cannotHandle(expected, problem),
  }: TreeSource = {},
): Decoded {
  if (!isObject(tree)) {
    const shape =
      'struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }';
    const message = `couldn't get version/kind; json parse error: json: cannot unmarshal ${Array.isArray(tree) ? "array" : typeof tree} into Go value of type ${shape}`;
    throw apiError(
      "BadRequest",
      `the object provided is unrecognized (must be of type ${expected.kind}): ${message} (${summary(text ?? "")})`,
    );
  }
  checkKind(expected, tree);
  const found = conformTo(expected, tree, { text, converted, reject }, mode);
  const problems = [...known, ...(sorted ? found.sort() : found)];
  const warnings = mode === "Warn" ? problems : [];
  if (mode === "Strict" && problems.length > 0) {
    throw reject(`strict decoding error: ${problems.join(", ")}`);
  }
  return { object: tree as KubeObject, warnings };
}

/** Checks the tree against the schema and returns the messages for unknown and duplicate fields. */
function conformTo(
  expected: ExpectedKind,
  tree: Record<string, unknown>,
  {
    text,
    converted,
    reject,
  }: { text: string | undefined; converted: boolean; reject(problem: string): ApiError },
  mode: FieldValidation,
): string[] {
  try {
    const { unknown, keys } =
      expected.custom?.conform(tree, converted) ??
      conform(getStruct(expected.schema), tree, converted);
    if (mode === "Ignore") return [];
    const hasDuplicates = text !== undefined && countMembers(text) !== keys;
    if (hasDuplicates && !expected.custom) return fieldProblems(text, unknown);
    // Custom resources are checked against their schema later, so their unknown fields are always
    // reported after the duplicates.
    const duplicates = hasDuplicates ? duplicateMembers(text) : [];
    return [
      ...duplicates.map((path) => `duplicate field "${path}"`),
      ...unknown.map((path) => `unknown field "${path}"`),
    ];
  } catch (error) {
    if (error instanceof DecodeError) throw reject(error.message);
    throw error;
  }
}

function cannotHandle(expected: ExpectedKind, problem: string): ApiError {
  return apiError(
    "BadRequest",
    `${expected.kind} in version "${expected.version}" cannot be handled as a ${expected.kind}: ${problem}`,
  );
}

/** Fills in a missing kind and apiVersion, and rejects mismatches. */
function checkKind(expected: ExpectedKind, tree: Record<string, unknown>): void {
  const { kind, apiVersion } = tree;
  const expectedVersion = groupVersion(expected.group, expected.version);
  const isAccepted =
    apiVersion === expectedVersion ||
    expected.inEveryGroup ||
    expected.alsoIn?.includes(apiVersion as string);
  if (typeof apiVersion === "string" && apiVersion !== "" && !isAccepted) {
    throw apiError(
      "BadRequest",
      `the API version in the data (${apiVersion}) does not match the expected API version (${expectedVersion})`,
    );
  }
  if (typeof kind === "string" && kind !== "" && kind !== expected.kind) {
    throw wrongKind(expected, kind);
  }
  if (kind === undefined || kind === "" || kind === null) tree["kind"] = expected.kind;
  if (apiVersion === undefined || apiVersion === "" || apiVersion === null) {
    tree["apiVersion"] = expectedVersion;
  }
}

function wrongKind(expected: ExpectedKind, kind: string): ApiError {
  const { version } = expected;
  const schemaPackage = expected.schema.slice(0, expected.schema.lastIndexOf("."));
  const inner = schemaPackage.slice(0, schemaPackage.indexOf("/"));
  const problem = findStruct(`${schemaPackage}.${kind}`)
    ? `converting (${version}.${kind}) to (${inner}.${expected.kind}): unknown conversion`
    : `no kind "${kind}" is registered for version "${groupVersion(expected.group, version)}" in scheme "flotilla"`;
  return apiError(
    "BadRequest",
    `${kind} in version "${version}" cannot be handled as a ${expected.kind}: ${problem}`,
  );
}

export function groupVersion(group: string, version: string): string {
  return group === "" ? version : `${group}/${version}`;
}

/**
 * Returns the error for a request body with an unsupported media type. Custom resources cannot be
 * sent as protobuf, since their fields have no numbers.
 */
function unknownFormat({ custom }: ExpectedKind): ApiError {
  const known = `application/json, application/yaml${custom ? "" : `, ${PROTOBUF_MEDIA_TYPE}`}`;
  return apiError(
    "UnsupportedMediaType",
    `the body of the request was in an unknown format - accepted media types include: ${known}`,
  );
}

function fromProtobuf(expected: ExpectedKind, body: Uint8Array): KubeObject {
  if (expected.custom) throw unknownFormat(expected);
  const type = getStruct(expected.schema);
  try {
    const { apiVersion, kind, tree } = decodeEnvelope(type, body, new ValueBudget());
    const named: Record<string, unknown> = { apiVersion, kind, ...tree };
    checkKind(expected, named);
    conform(type, named);
    return named as KubeObject;
  } catch (error) {
    if (error instanceof DecodeError || error instanceof WireError) {
      throw cannotHandle(expected, error.message);
    }
    throw error;
  }
}
