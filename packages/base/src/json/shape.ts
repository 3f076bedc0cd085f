// Checks the types in a file of another program's format, such as a kubeconfig, for code that must
// start without loading zod. As in Go's decoder, null is the same as a missing value.

/**
 * The type of a JSON value. `[item]` is a list. In an object, a name that ends in "!" is a required
 * field, and "*" stands for all fields that aren't named.
 * @example { "name!": "string", ports: ["number"], labels: { "*": "string" } }
 */
export type Shape = "string" | "number" | "boolean" | "any" | readonly [Shape] | ObjectShape;

export interface ObjectShape {
  readonly [field: string]: Shape;
}

/**
 * Thrown when a value doesn't have the expected shape. The message names the field, but not the
 * file.
 */
export class ShapeError extends Error {
  override name = "ShapeError";
}

/** Called with the name and the path of a field that the shape doesn't have. */
type OnUnknownField = (name: string, path: string) => void;

/**
 * Returns a copy of a value without the nulls in the fields and lists that the shape describes.
 * Unknown fields are kept as they are.
 * @typeParam T the type that the shape describes
 * @throws ShapeError
 */
export function decodeShape<T>(value: unknown, shape: Shape, onUnknown?: OnUnknownField): T {
  return decode(value, shape, "", onUnknown) as T;
}

function decode(value: unknown, shape: Shape, path: string, onUnknown?: OnUnknownField): unknown {
  if (shape === "any") return value;

  const expected = typeof shape === "string" ? `a ${shape}` : describeType(shape);
  if (describeType(value) !== expected) {
    throw new ShapeError(
      `${path || "the content"} must be ${expected}, not ${describeType(value)}`,
    );
  }
  if (typeof shape === "string") return value;
  if (!Array.isArray(shape)) {
    return decodeObject(value as object, shape as ObjectShape, path, onUnknown);
  }

  const items = (value as unknown[]).map((item, index) =>
    item === null ? null : decode(item, shape[0], `${path}[${index}]`, onUnknown),
  );
  return items.filter((item) => item !== null);
}

function decodeObject(
  object: object,
  shape: ObjectShape,
  path: string,
  onUnknown?: OnUnknownField,
): object {
  const getPath = (name: string) => (path ? `${path}.${name}` : name);
  const fields = new Map<string, unknown>();

  for (const [name, value] of Object.entries(object)) {
    const key = [name, `${name}!`, "*"].find((each) => Object.hasOwn(shape, each));
    const fieldShape = key === undefined ? undefined : shape[key];
    if (!fieldShape) {
      onUnknown?.(name, getPath(name));
      fields.set(name, value);
    } else if (value !== null && value !== undefined) {
      fields.set(name, decode(value, fieldShape, getPath(name), onUnknown));
    }
  }

  const missing = Object.keys(shape).find(
    (key) => key.endsWith("!") && !fields.has(key.slice(0, -1)),
  );
  if (missing) throw new ShapeError(`${getPath(missing.slice(0, -1))} is required`);
  return Object.fromEntries(fields);
}

function describeType(value: unknown): string {
  if (value === null || value === undefined) return "null";
  if (Array.isArray(value)) return "a list";
  if (typeof value === "bigint") return "a very large number";
  return typeof value === "object" ? "an object" : `a ${typeof value}`;
}
