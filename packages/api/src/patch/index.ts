/**
 * Applies the three kinds of patches. Each gives the whole new object, which is then decoded like a
 * request body.
 */

import { bodyText, duplicateMembers, fieldProblems, goKind, parseJson } from "../decode/json.ts";
import { decodeTree, groupVersion } from "../decode.ts";
import type {
  Decoded,
  FieldValidation,
  PatchRequest,
  PatchType,
  ResourceDefinition,
} from "../definition.ts";
import { FieldErrors, invalidError } from "../field-error.ts";
import { cloneJson } from "../json-equal.ts";
import { jsonText } from "../json-text.ts";
import { MAX_PROBLEMS } from "../limits.ts";
import { DecodeError, isObject } from "../schema/conform.ts";
import { getStruct } from "../schema/schema.ts";
import { addNulls } from "../schema/unset.ts";
import { type ApiError, apiError } from "../status.ts";
import type { KubeObject } from "../types.ts";
import { asConverterError, goFormat } from "./go-format.ts";
import { deeplySorted, inGoOrder, sortedByMerge, sortedByOperations } from "./go-order.ts";
import { applyJsonPatch, JsonPatchError } from "./json-patch.ts";
import { applyMergePatch } from "./merge-patch.ts";
import { orderRaw } from "./raw-order.ts";
import { applyStrategicPatch } from "./strategic.ts";

/**
 * Returns the object after applying the JSON patch operations (RFC 6902) from a webhook or policy.
 * @throws JsonPatchError if they don't apply; ApiError InternalError if the result is not an object
 *   of this kind
 */
export function applyOperations(
  def: ResourceDefinition,
  live: KubeObject,
  operations: unknown,
  fieldValidation?: FieldValidation,
): KubeObject {
  const result = applyJsonPatch(cloneJson(live), operations);
  const reject = (problem: string) =>
    apiError("InternalError", `Internal error occurred: ${problem}`);
  return decodeTree(def, result, fieldValidation, { reject }).object;
}

export function applyPatch(
  def: ResourceDefinition,
  live: KubeObject,
  patch: PatchRequest,
): Decoded {
  const text = bodyText(patch.body);
  const parsed = parse(text, patch.type);
  const result = patched(def, cloneJson(live), patch.type, parsed);
  orderRaw(def, result, (object) => asMerged(object, patch.type, parsed));
  if (!def.custom && isObject(result) && !result["apiVersion"]) {
    const unknown = Object.keys(result).filter((name) => name !== "kind" && name !== "apiVersion");
    if (patch.fieldValidation === "Warn") {
      for (const name of unknown.sort().slice(0, MAX_PROBLEMS)) {
        patch.warn?.(`unknown field ${JSON.stringify(name)}`);
      }
    }
    throw missingNameError(live);
  }
  if (def.custom && isObject(result)) {
    checkCustomType(def, result, () => shownInError(def, live, patch.type, text));
  }
  return decodeTree(def, result, patch.fieldValidation, {
    sorted: patch.type === "merge",
    problems:
      (patch.fieldValidation ?? "Ignore") === "Ignore"
        ? []
        : listFieldProblems(text, patch.type, parsed),
    converted: patch.type === "strategic",
    reject: (problem) =>
      invalidPatch(shownInError(def, live, patch.type, text), formatProblem(patch.type, problem)),
  });
}

/**
 * Checks that a patch hasn't changed a custom resource's kind and apiVersion. They are stored, so
 * they aren't filled in as in the body of other requests.
 * @param shown returns the object for the message
 */
function checkCustomType(
  def: ResourceDefinition,
  result: Record<string, unknown>,
  shown: () => string,
): void {
  const { kind, apiVersion, metadata } = result;
  if (!kind) throw invalidPatch(shown(), `Object 'Kind' is missing in '${shown()}'`);
  if (!apiVersion) {
    const message = "Object 'apiVersion' is missing in 'object has no apiVersion field'";
    throw apiError("InternalError", `Internal error occurred: ${message}`, {
      causes: [{ message }],
    });
  }
  const errors = new FieldErrors();
  const requested = groupVersion(def.group, def.version);
  if (kind !== def.kind) errors.invalid("kind", kind, `must be ${def.kind}`);
  if (apiVersion !== requested) errors.invalid("apiVersion", apiVersion, `must be ${requested}`);
  if (errors.empty) return;
  const [group = ""] = String(apiVersion).includes("/") ? String(apiVersion).split("/") : [];
  throw invalidError(
    group,
    String(kind),
    (metadata as { name?: string } | undefined)?.name ?? "",
    errors,
  );
}

/**
 * Returns what upstream's message about a malformed result shows: the strategic patch itself, or
 * the object after another patch.
 */
function shownInError(
  def: ResourceDefinition,
  live: KubeObject,
  type: PatchType,
  text: string,
): string {
  // Checking the result has changed the values that it has from the patch.
  const parsed = parse(text, type);
  if (type === "strategic") return goFormat(parsed);
  const copy = cloneJson(live) as Record<string, unknown>;
  const before = (
    def.custom ? deeplySorted(copy) : inGoOrder(getStruct(def.schema), copy)
  ) as KubeObject;
  const result = patched(def, before, type, parsed);
  return jsonText(asMerged(result, type, parsed));
}

/** Returns the patched object with its members in upstream's order. */
function asMerged(result: unknown, type: PatchType, parsed: unknown): unknown {
  if (type === "strategic") return deeplySorted(result);
  return type === "merge"
    ? sortedByMerge(result, parsed)
    : sortedByOperations(result, (parsed ?? []) as unknown[]);
}

const OPERATION_FIELDS: ReadonlySet<string> = new Set(["op", "path", "from", "value"]);

/**
 * Returns the messages for a patch's duplicate fields, and for unknown fields in its operations.
 */
function listFieldProblems(text: string, type: PatchType, parsed: unknown): string[] {
  if (type !== "json") return duplicateMembers(text).map((path) => `duplicate field "${path}"`);
  const operations = Array.isArray(parsed) ? parsed : [];
  const unknown = operations.flatMap((operation, index) =>
    Object.keys(operation ?? {})
      .filter((field) => !OPERATION_FIELDS.has(field))
      .map((field) => `[${index}].${field}`),
  );
  return fieldProblems(text, unknown.slice(0, MAX_PROBLEMS)).map(
    (problem) => `json patch ${problem}`,
  );
}

function patched(
  def: ResourceDefinition,
  live: KubeObject,
  type: PatchType,
  parsed: unknown,
): unknown {
  if (type === "json") {
    // A JSON patch can test and replace these nulls.
    if (!def.custom) addNulls(getStruct(def.schema), live as Record<string, unknown>);
    return jsonPatched(live, parsed);
  }
  if (!isObject(parsed)) {
    throw decodeError(
      type,
      `json: cannot unmarshal ${goKind(parsed)} into Go value of type map[string]interface {}`,
    );
  }
  if (type === "merge") return applyMergePatch(live, parsed);
  // The URL decides which kind it is, so a patch of /scale may name the kind of the scaled object.
  const { apiVersion, kind } = live;
  return {
    ...applyStrategicPatch(getStruct(def.schema), live as Record<string, unknown>, parsed),
    apiVersion,
    kind,
  };
}

/**
 * Returns upstream's error for a patched object without a version, in which upstream doesn't find
 * the name.
 */
const missingNameError = ({ metadata }: KubeObject): ApiError =>
  apiError(
    "BadRequest",
    `the name of the object (${metadata.name} based on URL) was undeterminable: name must be provided`,
  );

/**
 * Applies a JSON patch. Clients aren't told why a patch doesn't apply, because upstream's error has
 * no details either.
 */
function jsonPatched(live: KubeObject, patch: unknown): unknown {
  try {
    return applyJsonPatch(live, patch);
  } catch (error) {
    if (!(error instanceof JsonPatchError)) throw error;
    throw apiError("Invalid", "the server rejected our request due to an error in our request", {});
  }
}

function parse(text: string, type: PatchType): unknown {
  try {
    return parseJson(text);
  } catch (error) {
    if (error instanceof DecodeError) throw decodeError(type, error.message);
    throw error;
  }
}

const decodeError = (type: PatchType, problem: string): ApiError =>
  apiError("BadRequest", type === "merge" ? `error decoding patch: ${problem}` : problem);

const formatProblem = (type: PatchType, problem: string): string =>
  type === "strategic" ? asConverterError(problem) : problem;

/**
 * Returns the error about a malformed object after a patch. Its code is 422, so that `kubectl edit`
 * opens the editor again.
 */
function invalidPatch(shown: string, problem: string): ApiError {
  const errors = new FieldErrors();
  errors.invalid("patch", shown, problem);
  return invalidError("", "", "", errors);
}
