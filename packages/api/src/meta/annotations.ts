/** Helpers for annotations that stand for fields of old versions of the API. */
import { goKind, parseJson } from "../decode/json.ts";
import { conform, DecodeError, isObject } from "../schema/conform.ts";
import { getStruct, type StructType } from "../schema/schema.ts";
import { apiError } from "../status.ts";
import type { ObjectMeta } from "../types.ts";

export function dropAnnotations(
  metadata: Pick<ObjectMeta, "annotations"> | undefined,
  keys: readonly string[],
): void {
  const annotations = metadata?.annotations;
  if (!annotations || !keys.some((key) => annotations[key] !== undefined)) return;
  const kept = Object.entries(annotations).filter(([key]) => !keys.includes(key));
  if (kept.length > 0) {
    metadata.annotations = Object.fromEntries(kept);
  } else {
    delete metadata.annotations;
  }
}

/**
 * Parses an annotation that holds an int64. Upstream does this while decoding the object.
 * @param context a prefix for the error's reason
 * @throws ApiError BadRequest
 */
export function annotatedNumber(text: string, kind: string, context = ""): bigint {
  const reject = (why: string) => {
    const problem = `${context}strconv.ParseInt: parsing ${JSON.stringify(text)}: ${why}`;
    return apiError(
      "BadRequest",
      `${kind} in version "v1" cannot be handled as a ${kind}: ${problem}`,
    );
  };
  if (!/^[+-]?\d+$/.test(text)) throw reject("invalid syntax");
  // The first test avoids parsing a huge number as a bigint.
  if (Math.abs(Number(text)) > 2 ** 63 || BigInt.asIntN(64, BigInt(text)) !== BigInt(text)) {
    throw reject("value out of range");
  }
  return BigInt(text);
}

/**
 * Parses an annotation that holds a JSON object. If it is malformed, calls `reject` with the reason
 * and returns undefined.
 * @param type a schema type, such as core/v1.AvoidPods
 */
export const annotatedObject = <T>(
  text: string,
  type: string,
  reject: (why: string) => void,
): T | undefined =>
  unlessMalformed(() => structFrom(getStruct(type), parseJson(text)) as T, reject);

/**
 * Reads an annotation that holds a list of a type of the core group. Upstream's errors about it use
 * the names of its internal type.
 */
export function annotatedList<T>(text: string, name: string, reject: (why: string) => void): T[] {
  const read = () => {
    const list = parseJson(text) ?? [];
    if (!Array.isArray(list)) {
      throw new DecodeError(
        `json: cannot unmarshal ${goKind(list)} into Go value of type []v1.${name}`,
      );
    }
    return list.map((item) => structFrom(getStruct(`core/v1.${name}`), item) as T);
  };
  const internal = (why: string) =>
    why
      .replace("v1.", "core.")
      .replace(/(?<=struct field \w+\.)\w/, (first) => first.toUpperCase());
  return unlessMalformed(read, (why) => reject(internal(why))) ?? [];
}

function unlessMalformed<T>(read: () => T, reject: (why: string) => void): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    reject(error.message);
    return undefined;
  }
}

/** @throws DecodeError */
function structFrom(type: StructType, value: unknown): unknown {
  const tree = withCanonicalNames(type, value ?? {});
  conform(type, tree);
  return tree;
}

/**
 * Returns a value from an annotation with its field names spelled as in the schema. In annotations,
 * field names are case-insensitive. Unknown fields are dropped.
 */
function withCanonicalNames(type: StructType, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => withCanonicalNames(type, item));
  if (!isObject(value)) return value;
  const fields = [...type.fields.values()];
  const members: [string, unknown][] = [];
  for (const [name, member] of Object.entries(value)) {
    const field = fields.find(({ json }) => json.toLowerCase() === name.toLowerCase());
    if (!field) continue;
    const canonical =
      field.ref === undefined ? member : withCanonicalNames(getStruct(field.ref), member);
    members.push([field.json, canonical]);
  }
  return Object.fromEntries(members);
}
