// Gives each field of each built-in kind each of its test values once. Random requests seldom reach
// a rare field with the one value that matters, such as an empty protocol in a port of an
// EndpointSlice.
import { type Field, getStruct, type StructType } from "@flotilla/api/schema/schema.ts";
import type { CreatedObject } from "../../../services/apiserver/src/integration/differential/cases.ts";
import { at, type Path } from "./damage.ts";
import { getKeys, getSchema, getValues, isChosen, isTree, type Tree } from "./grow.ts";

/** An object, and copies of it that only differ in one field. */
export interface Variants {
  object: CreatedObject;
  variants: CreatedObject[];
  /** The path of the field, such as "spec.containers.0.name". */
  field: string;
  /** Whether the field is part of the status. */
  isStatus: boolean;
}

/** A struct within an object. */
interface StructLocation {
  path: Path;
  type: StructType;
  /**
   * The field that holds the struct, such as "core/v1.Container.livenessProbe". Each one is visited
   * in only one object.
   */
  holder: string;
}

/**
 * Yields the variants for one field after the other. Structs that none of the objects has are added
 * to them.
 */
export function* everyField(objects: readonly CreatedObject[]): Generator<Variants> {
  const visited = new Set<string>();
  // Objects with an added struct come last, so that a struct is visited in a published object,
  // which is valid, if there is one.
  const queue = [...objects];

  for (const object of queue) {
    const schema = getSchema(object);
    if (schema === undefined) continue;
    for (const { path, type, holder } of structsIn(object, {
      path: [],
      type: schema,
      holder: schema.name,
    })) {
      if (visited.has(holder)) continue;
      visited.add(holder);

      for (const field of type.fields.values()) {
        if (
          isChosen(field, type) ||
          (path.length === 0 && ["apiVersion", "kind", "metadata"].includes(field.json))
        ) {
          continue;
        }
        const variants = valuesFor(field).map((value) => withField(object, path, field, value));
        if (field.ref !== undefined) queue.push(variants[0]!);
        yield {
          object,
          variants,
          field: [...path, field.json].join("."),
          isStatus: (path[0] ?? field.json) === "status",
        };
      }
    }
  }
}

function* structsIn(tree: Tree, place: StructLocation): Generator<StructLocation> {
  yield place;
  for (const { json, ref, container } of place.type.fields.values()) {
    if (ref === undefined) continue;
    const inner: [Path, unknown][] =
      container === "one"
        ? [[[json], tree[json]]]
        : Object.entries(tree[json] ?? {}).map(([key, value]) => [[json, key], value]);
    for (const [path, value] of inner) {
      if (isTree(value)) {
        yield* structsIn(value, {
          path: [...place.path, ...path],
          type: getStruct(ref),
          holder: `${place.type.name}.${json}`,
        });
      }
    }
  }
}

function withField(
  object: CreatedObject,
  path: Path,
  { json }: Field,
  value: unknown,
): CreatedObject {
  const copy = structuredClone(object);
  (at(copy, path) as Tree)[json] = structuredClone(value);
  return copy;
}

/** Returns the values that a field gets. The first is the one that is most likely to be valid. */
function valuesFor(field: Field): unknown[] {
  const elements =
    field.ref === undefined ? [...new Set(getValues(field))] : [smallest(getStruct(field.ref)), {}];
  const [first] = elements;
  const [key, ...otherKeys] = getKeys(field) as [string, ...string[]];
  switch (field.container) {
    case "one":
      return elements;
    case "list":
      return [...elements.map((element) => [element]), [first, first], []];
    case "map":
      return [
        ...elements.map((element) => ({ [key]: element })),
        ...otherKeys.map((other) => ({ [other]: first })),
        {},
      ];
    case "map-of-lists":
      return [...elements.map((element) => ({ [key]: [element] })), { [key]: [] }, {}];
  }
}

/** Returns a struct that only has its required fields. */
const smallest = ({ fields }: StructType): Tree =>
  Object.fromEntries(
    [...fields.values()]
      .filter(({ optional }) => !optional)
      .map((field) => [field.json, valuesFor(field)[0]]),
  );
