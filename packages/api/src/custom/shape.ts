/** Converts a structural schema to the shape that server-side apply uses. */

import { metadataShape } from "../apply/typed.ts";
import type { ScalarShape, Shape } from "../schema/shape.ts";
import type { Structural } from "./structural.ts";

const SCALARS: Record<string, ScalarShape> = {
  string: "string",
  integer: "numeric",
  number: "numeric",
  boolean: "boolean",
};
const ANY: Shape = { kind: "any", atomic: false };

/** Returns the shape of a whole object, whose metadata has the same shape in all kinds. */
export const customShape = (schema: Structural): Shape => buildShape(schema, { root: true });

/** Returns the shape of a value inside an object. */
const nestedShape = (schema: Structural): Shape => buildShape(schema, { root: false });

function buildShape(schema: Structural, { root }: { root: boolean }): Shape {
  if (schema.type === "array") return listShape(schema);
  if (schema.type !== "object") return scalarShape(schema);
  const { properties, additional } = schema;
  const atomic = schema.mapType === "atomic";
  if (properties.size === 0 && typeof additional === "object") {
    return { kind: "map", item: nestedShape(additional), atomic };
  }
  const members = new Map<string, Shape | undefined>();
  return {
    kind: "custom",
    atomic,
    named: (name) => properties.has(name) || (name === "metadata" && (root || schema.embedded)),
    member(name) {
      if (!members.has(name)) members.set(name, getMemberShape(schema, name, root));
      return members.get(name);
    },
  };
}

function scalarShape(schema: Structural): Shape {
  if (schema.intOrString) return { kind: "scalar", type: "untyped" };
  const type = SCALARS[schema.type];
  return type === undefined ? ANY : { kind: "scalar", type };
}

function listShape({ items, listType, mapKeys }: Structural): Shape {
  const item = items ? nestedShape(items) : ANY;
  if (listType === "set") return { kind: "set", item };
  if (listType !== "map" || !items) return { kind: "list", item };
  return {
    kind: "list-map",
    item,
    keys: mapKeys,
    findDefault: (key) => items.properties.get(key)?.defaultValue,
  };
}

const TYPE_META: Shape = { kind: "scalar", type: "string" };

function getMemberShape(schema: Structural, name: string, root: boolean): Shape | undefined {
  if (root || schema.embedded) {
    if (name === "metadata") return metadataShape();
    if (name === "apiVersion" || name === "kind") return TYPE_META;
  }
  const property = schema.properties.get(name);
  if (property) return nestedShape(property);
  if (typeof schema.additional === "object") return nestedShape(schema.additional);
  // A schema without properties describes no members, so it allows them all. Pruning removes them
  // later.
  return schema.preserve || schema.additional === true || schema.properties.size === 0
    ? ANY
    : undefined;
}
