/** Builds OpenAPI schemas for CustomResourceDefinitions. */
export type Schema = Record<string, unknown>;

/** A CEL validation rule and its error message. */
export type Rule = readonly [rule: string, message: string];

export const rules = (schema: Schema, ...all: Rule[]): Schema => ({
  ...schema,
  "x-kubernetes-validations": all.map(([rule, message]) => ({ rule, message })),
});

/**
 * Returns the schema of an object.
 * @param fields required ones have a name that ends in "!"
 */
export function object(fields: Record<string, Schema>, more: Schema = {}): Schema {
  const names = Object.keys(fields);
  const required = names.filter((name) => name.endsWith("!")).map((name) => name.slice(0, -1));
  const properties = Object.fromEntries(names.map((name) => [name.replace("!", ""), fields[name]]));
  return { type: "object", ...(required.length > 0 ? { required } : {}), properties, ...more };
}

export const text = (maxLength: number, more: Schema = {}): Schema => ({
  type: "string",
  maxLength,
  ...more,
});
export const oneOf = (values: readonly string[], more: Schema = {}): Schema => ({
  type: "string",
  enum: values,
  ...more,
});
export const integer = (minimum: number, maximum?: number, more: Schema = {}): Schema => ({
  type: "integer",
  format: "int32",
  minimum,
  ...(maximum === undefined ? {} : { maximum }),
  ...more,
});
export const flag: Schema = { type: "boolean" };
export const map = (values: Schema, maxProperties: number): Schema => ({
  type: "object",
  additionalProperties: values,
  maxProperties,
});

export const list = (items: Schema, maxItems: number, more: Schema = {}): Schema => ({
  type: "array",
  items,
  maxItems,
  "x-kubernetes-list-type": "atomic",
  ...more,
});
/** Returns the schema of a list of type map, so that server-side apply merges its items by key. */
export const keyed = (key: string, items: Schema, maxItems: number, more: Schema = {}): Schema =>
  list(items, maxItems, {
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": [key],
    ...more,
  });
export const set = (items: Schema, maxItems: number): Schema =>
  list(items, maxItems, { "x-kubernetes-list-type": "set" });

const LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const SUBDOMAIN = `${LABEL}(\\.${LABEL})*`;
const TOKEN = "^[A-Za-z0-9!#$%&'*+\\-.^_\\x60|~]+$";

export const name = text(253, { minLength: 1 });
export const namespace = text(63, { minLength: 1, pattern: `^${LABEL}$` });
export const group = text(253, { pattern: `^$|^${SUBDOMAIN}$` });
export const kind = text(63, { minLength: 1, pattern: "^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$" });
export const sectionName = text(253, { minLength: 1, pattern: `^${SUBDOMAIN}$` });
export const preciseHost = sectionName;
export const hostname = text(253, { minLength: 1, pattern: `^(\\*\\.)?${SUBDOMAIN}$` });
export const controllerName = text(253, {
  minLength: 1,
  pattern: `^${SUBDOMAIN}\\/[A-Za-z0-9\\/\\-._~%!$&'()*+,;=:]+$`,
});
export const port = integer(1, 65_535);
export const headerName = text(256, { minLength: 1, pattern: TOKEN });
export const token = headerName;
export const duration: Schema = { type: "string", pattern: "^([0-9]{1,5}(h|m|s|ms)){1,4}$" };
export const withDefault = (schema: Schema, value: unknown): Schema => ({
  ...schema,
  default: value,
});

const condition = object({
  "type!": text(316),
  "status!": oneOf(["True", "False", "Unknown"]),
  observedGeneration: { type: "integer", format: "int64", minimum: 0 },
  "lastTransitionTime!": { type: "string", format: "date-time" },
  "reason!": text(1024, { minLength: 1, pattern: "^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$" }),
  "message!": text(32_768),
});
export const conditions = keyed("type", condition, 8);

/**
 * Returns the schema of conditions that default to Pending until a controller reconciles the
 * object.
 */
export const pending = (...types: string[]): Schema =>
  withDefault(
    conditions,
    types.map((type) => ({
      type,
      status: "Unknown",
      reason: "Pending",
      message: "Waiting for controller",
      lastTransitionTime: "1970-01-01T00:00:00Z",
    })),
  );

export const selector: Schema = object(
  {
    matchLabels: { type: "object", additionalProperties: { type: "string" } },
    matchExpressions: list(
      object({
        "key!": { type: "string" },
        "operator!": { type: "string" },
        values: list({ type: "string" }, 1024),
      }),
      1024,
    ),
  },
  { "x-kubernetes-map-type": "atomic" },
);
