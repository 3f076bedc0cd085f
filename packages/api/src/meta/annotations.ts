/** Helpers for annotations that stand for fields of old versions of the API. */
import { goKind, parseJson } from "../decode/json.ts";
import { conform, DecodeError, isObject } from "../schema/conform.ts";
import { type StructType, structOf } from "../schema/schema.ts";
import { apiError } from "../status.ts";
import type { ObjectMeta } from "../types.ts";

export function dropAnnotations(metadata: Pick<ObjectMeta, "annotations"> | undefined, keys: readonly string[]): void {
  const annotations = metadata?.annotations;
  if (!annotations || !keys.some((key) => annotations[key] !== undefined)) return;
  const kept = Object.entries(annotations).filter(([key]) => !keys.includes(key));
  if (kept.length > 0) metadata.annotations = Object.fromEntries(kept);
  else delete metadata.annotations;
}

/**
 * Reads an annotation that holds a number of 64 bits. Upstream does that while it decodes an object of the kind.
 * @param context is put before the reason in the error
 * @throws ApiError BadRequest
 */
export function annotatedNumber(text: string, kind: string, context = ""): bigint {
  const refuse = (why: string) => {
    const problem = `${context}strconv.ParseInt: parsing ${JSON.stringify(text)}: ${why}`;
    return apiError("BadRequest", `${kind} in version "v1" cannot be handled as a ${kind}: ${problem}`);
  };
  if (!/^[+-]?\d+$/.test(text)) throw refuse("invalid syntax");
  // The first test spares the work of reading a huge number exactly.
  if (Math.abs(Number(text)) > 2 ** 63 || BigInt.asIntN(64, BigInt(text)) !== BigInt(text)) throw refuse("value out of range");
  return BigInt(text);
}

/**
 * Reads an annotation that holds an object as JSON. Returns undefined after it has told `refuse` what is wrong.
 * @param type a type of the schema, such as core/v1.AvoidPods
 */
export const annotatedObject = <T>(text: string, type: string, refuse: (why: string) => void): T | undefined =>
  unlessMalformed(() => structFrom(structOf(type), parseJson(text)) as T, refuse);

/** Reads an annotation that holds a list of a type of the core group. Upstream's errors about it use the names of its internal type. */
export function annotatedList<T>(text: string, name: string, refuse: (why: string) => void): T[] {
  const read = () => {
    const list = parseJson(text) ?? [];
    if (!Array.isArray(list)) throw new DecodeError(`json: cannot unmarshal ${goKind(list)} into Go value of type []v1.${name}`);
    return list.map((item) => structFrom(structOf(`core/v1.${name}`), item) as T);
  };
  const internal = (why: string) => why.replace("v1.", "core.").replace(/(?<=struct field \w+\.)\w/, (first) => first.toUpperCase());
  return unlessMalformed(read, (why) => refuse(internal(why))) ?? [];
}

function unlessMalformed<T>(read: () => T, refuse: (why: string) => void): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    refuse(error.message);
    return undefined;
  }
}

/** @throws DecodeError */
function structFrom(type: StructType, value: unknown): unknown {
  const tree = withProperNames(type, value ?? {});
  conform(type, tree);
  return tree;
}

/** In annotations, the names of fields may be written with capital or small letters. Unknown fields are left out. */
function withProperNames(type: StructType, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => withProperNames(type, item));
  if (!isObject(value)) return value;
  const fields = [...type.fields.values()];
  const members = Object.entries(value).flatMap(([name, member]) => {
    const field = fields.find(({ json }) => json.toLowerCase() === name.toLowerCase());
    return field ? [[field.json, field.ref === undefined ? member : withProperNames(structOf(field.ref), member)]] : [];
  });
  return Object.fromEntries(members);
}
