/**
 * Encodes objects of the built-in types as protobuf messages, as decode.ts decodes them. Absent
 * fields are not written.
 */

import { fromBase64, parseDurationNanos } from "@flotilla/base";
import { jsonText } from "../json-text.ts";
import { type Field, getStruct, isSchemaUnion, type StructType } from "../schema/schema.ts";
import {
  beginMessage,
  type Writer,
  writeBytes,
  writeDouble,
  writeInt,
  writeText,
} from "./fields.ts";
import { writeSchemaUnion } from "./schema-union.ts";

type Tree = Record<string, unknown>;

/** Writes the fields of `tree` into the message that `writer` has open. */
export function writeFields(writer: Writer, type: StructType, tree: Tree): void {
  for (const field of type.declaredFields) {
    if (field.proto === 0) continue;
    if (field.inline && field.ref !== undefined) {
      writeMessage(writer, field.proto, getStruct(field.ref), tree);
      continue;
    }
    const value = tree[field.json];
    if (value !== undefined && value !== null) writeField(writer, field, value);
  }
}

function writeMessage(writer: Writer, number: number, type: StructType, tree: Tree): void {
  const start = beginMessage(writer, number);
  writeFields(writer, type, tree);
  writer.end(start);
}

function writeField(writer: Writer, field: Field, value: unknown): void {
  switch (field.container) {
    case "one":
      return writeElement(writer, field.proto, field, value);
    case "list":
      if (field.listMessage) return writeItems(writer, field.proto, value as string[]);
      for (const item of value as unknown[]) writeElement(writer, field.proto, field, item);
      return;
    default:
      for (const [key, item] of Object.entries(value as Tree)) {
        const start = beginMessage(writer, field.proto);
        writeText(writer, 1, key);
        if (field.container === "map-of-lists") {
          writeItems(writer, 2, item as string[]);
        } else {
          writeElement(writer, 2, field, item);
        }
        writer.end(start);
      }
  }
}

function writeItems(writer: Writer, number: number, items: readonly string[]): void {
  const start = beginMessage(writer, number);
  for (const item of items) writeText(writer, 1, item);
  writer.end(start);
}

function writeElement(writer: Writer, number: number, field: Field, value: unknown): void {
  if (field.ref !== undefined) {
    return writeMessage(writer, number, getStruct(field.ref), value as Tree);
  }
  switch (field.scalar) {
    case "string":
      return writeText(writer, number, value as string);
    case "bool":
      return writeInt(writer, number, value ? 1 : 0);
    case "int32":
    case "int64":
      return writeInt(writer, number, value as number | bigint);
    case "float64":
      return writeDouble(writer, number, value as number);
    case "bytes":
      return writeBytes(writer, number, fromBase64(value as string));
    default: {
      const start = beginMessage(writer, number);
      if (isSchemaUnion(field.scalar)) {
        writeSchemaUnion(writer, field.scalar, value, writeMessage);
      } else {
        writeWellKnown(writer, field, value);
      }
      writer.end(start);
    }
  }
}

/** Writes values that are scalars in JSON but messages in protobuf. */
function writeWellKnown(writer: Writer, field: Field, value: unknown): void {
  switch (field.scalar) {
    case "intstr":
      writeInt(writer, 1, typeof value === "string" ? 1 : 0);
      writeInt(writer, 2, typeof value === "number" ? value : 0);
      return writeText(writer, 3, typeof value === "string" ? value : "");
    case "time":
    case "microtime":
      return writeTime(writer, value as string);
    case "duration":
      return writeInt(writer, 1, Number(parseDurationNanos(value as string) ?? 0));
    case "quantity":
      return writeText(writer, 1, String(value));
    default:
      return writeText(writer, 1, jsonText(value)); // RawExtension, JSON, FieldsV1: {raw = 1}
  }
}

function writeTime(writer: Writer, text: string): void {
  const seconds = Math.floor(Date.parse(text) / 1000);
  const fraction = /\.(\d+)/.exec(text)?.[1] ?? "";
  writeInt(writer, 1, seconds);
  writeInt(writer, 2, Number(fraction.padEnd(9, "0").slice(0, 9)));
}
