/**
 * Encodes and decodes the types JSONSchemaPropsOr… of apiextensions. In JSON such a value has one
 * of several forms. In protobuf it is a message with a field for each form.
 */

import { Reader } from "@flotilla/base/protobuf/reader.ts";
import { getStruct, JSON_SCHEMA, type SchemaUnion, type StructType } from "../schema/schema.ts";
import { type Writer, writeInt, writeText } from "./fields.ts";

type Tree = Record<string, unknown>;

type WriteMessage = (writer: Writer, number: number, type: StructType, tree: Tree) => void;

/** Writes the value into the message that `writer` has open. */
export function writeSchemaUnion(
  writer: Writer,
  union: SchemaUnion,
  value: unknown,
  write: WriteMessage,
): void {
  const schema = (number: number, item: unknown) =>
    write(writer, number, getStruct(JSON_SCHEMA), (item ?? {}) as Tree);
  if (union === "schemaOrBool") {
    // If there is a schema, additional properties are allowed.
    writeInt(writer, 1, value === false ? 0 : 1);
    if (typeof value !== "boolean") schema(2, value);
  } else if (!Array.isArray(value)) {
    schema(1, value);
  } else if (union === "schemaOrArray") {
    for (const item of value) schema(2, item);
  } else {
    for (const item of value) writeText(writer, 2, item as string);
  }
}

export function decodeSchemaUnion(
  union: SchemaUnion,
  bytes: Uint8Array,
  decode: (type: StructType, bytes: Uint8Array) => Tree,
): unknown {
  const reader = new Reader(bytes);
  let allows = false;
  let schema: Tree | undefined;
  const list: unknown[] = [];
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (union === "schemaOrBool") {
      if (tag === 0x08) {
        allows = reader.bool();
      } else if (tag === 0x12) {
        schema = decode(getStruct(JSON_SCHEMA), reader.bytes());
      } else {
        reader.skip(tag);
      }
    } else if (tag === 0x0a) {
      schema = decode(getStruct(JSON_SCHEMA), reader.bytes());
    } else if (tag === 0x12) {
      list.push(
        union === "schemaOrArray" ? decode(getStruct(JSON_SCHEMA), reader.bytes()) : reader.text(),
      );
    } else {
      reader.skip(tag);
    }
  }
  if (schema) return schema;
  return union === "schemaOrBool" ? allows : list;
}
