/**
 * Computes how large a value in one request can be. Cost estimates use this if a schema sets no
 * limit (KEP-2876, "estimated cost limits"; upstream: apiserver/pkg/cel/limits.go). All sizes are
 * bytes of JSON.
 */
import type { Structural } from "@flotilla/api";

/** The largest request that a server accepts. */
const MAX_REQUEST_BYTES = 3 * 1024 * 1024;
/** The length of an empty string, which consists of two quotes. */
const MIN_STRING_BYTES = 2;
/** The length of the longest string that fits in a request. */
export const MAX_TEXT_SIZE = MAX_REQUEST_BYTES - MIN_STRING_BYTES;
/** Schemas limit characters, while estimates count bytes. A character takes up to four bytes. */
const MAX_CHARACTER_BYTES = 4;

/** The minimum and maximum length of formats that limit it. */
const FORMATS: Record<string, { minBytes: number; maxBytes: number }> = {
  duration: { minBytes: 3, maxBytes: 32 },
  date: { minBytes: 12, maxBytes: 12 },
  "date-time": { minBytes: 21, maxBytes: 32 },
};
/** The shortest value of each type: true, 0 and 0. */
const MIN_SCALAR_BYTES: Record<string, number> = { boolean: 4, integer: 1, number: 1 };

const bound = (value: unknown): number | undefined =>
  typeof value === "number" || typeof value === "bigint" ? Math.max(Number(value), 0) : undefined;
const findFormat = ({ source }: Structural) =>
  Object.hasOwn(FORMATS, source["format"] ?? "") ? FORMATS[source["format"]] : undefined;

/** Returns the greatest length in bytes of a string or an int-or-string. */
export function textSizeMax(schema: Structural): number {
  const { source, intOrString } = schema;
  const format = intOrString ? undefined : findFormat(schema);
  if (format) return format.maxBytes;
  const length = bound(source["maxLength"]);
  if (length !== undefined) {
    return source["format"] === "byte" ? length : length * MAX_CHARACTER_BYTES;
  }
  if (!intOrString && Array.isArray(source["enum"]) && source["enum"].length > 0) {
    return Math.max(
      0,
      ...source["enum"].map((value) =>
        typeof value === "string" ? new TextEncoder().encode(value).length : 0,
      ),
    );
  }
  return MAX_TEXT_SIZE;
}

/** Returns the greatest number of items in a list. */
export function itemsMax({ source, items }: Structural): number {
  // The list takes two bytes for its brackets and one for the comma after each item.
  return (
    bound(source["maxItems"]) ??
    Math.floor((MAX_REQUEST_BYTES - 2) / ((items ? bytesMin(items) : 0) + 1))
  );
}

/** Returns the greatest number of entries in a map. */
export function entriesMax({ source, additional }: Structural): number {
  // Each entry takes six more bytes: a key of two characters with its quotes, a colon and a comma.
  return (
    bound(source["maxProperties"]) ??
    Math.floor(
      (MAX_REQUEST_BYTES - 2) / ((typeof additional === "object" ? bytesMin(additional) : 0) + 6),
    )
  );
}

/**
 * Returns how many values with this schema one request can contain, if the schemas around it set no
 * limit.
 */
export const occurrencesMax = (schema: Structural): number =>
  Math.floor(MAX_REQUEST_BYTES / (bytesMin(schema) + 1));

/**
 * Returns the length of the shortest JSON for this schema. An object needs its braces and all
 * required properties without a default.
 */
function bytesMin(schema: Structural): number {
  const { type, intOrString, properties, additional, source } = schema;
  if (intOrString) return 1;
  if (type === "string") return findFormat(schema)?.minBytes ?? MIN_STRING_BYTES;
  if (type !== "object" || typeof additional === "object") return MIN_SCALAR_BYTES[type] ?? 2;
  const required = new Set<string>(source["required"] ?? []);
  let sum = 2;
  for (const [name, property] of properties) {
    const visible = property.type !== "" || property.intOrString;
    // The four bytes are the name's quotes, a colon and a comma.
    if (visible && required.has(name) && property.defaultValue === undefined) {
      sum += name.length + bytesMin(property) + 4;
    }
  }
  return sum;
}
