/**
 * Reads and writes the envelope around every protobuf body: the bytes "k8s\0", then runtime.Unknown
 * {typeMeta = 1 {apiVersion = 1, kind = 2}, raw = 2}.
 */

import { split } from "@flotilla/base";
import { Reader } from "@flotilla/base/protobuf/reader.ts";
import type { ValueBudget } from "../limits.ts";
import { DecodeError } from "../schema/conform.ts";
import { findStruct, getStruct, type StructType } from "../schema/schema.ts";
import { decodeMessage } from "./decode.ts";
import { writeFields } from "./encode.ts";
import { beginMessage, newWriter, writeBytes, writeText } from "./fields.ts";

export const PROTOBUF_MEDIA_TYPE = "application/vnd.kubernetes.protobuf";
const MAGIC = Uint8Array.of(0x6b, 0x38, 0x73, 0);

export interface Envelope {
  apiVersion: string;
  kind: string;
  tree: Record<string, unknown>;
}

export function decodeEnvelope(type: StructType, body: Uint8Array, budget?: ValueBudget): Envelope {
  if (!MAGIC.every((byte, index) => body[index] === byte)) {
    throw new DecodeError(
      "provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]",
    );
  }
  const reader = new Reader(body.subarray(MAGIC.length));
  const envelope: Envelope = { apiVersion: "", kind: "", tree: {} };
  let raw: Uint8Array | undefined;
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) {
      readTypeMeta(envelope, reader.bytes());
    } else if (tag === 0x12) {
      raw = reader.bytes();
    } else {
      reader.skip(tag);
    }
  }
  if (raw) envelope.tree = decodeMessage(type, raw, budget);
  return envelope;
}

function readTypeMeta(envelope: Envelope, bytes: Uint8Array): void {
  const reader = new Reader(bytes);
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) {
      envelope.apiVersion = reader.text();
    } else if (tag === 0x12) {
      envelope.kind = reader.text();
    } else {
      reader.skip(tag);
    }
  }
}

/** Encodes an object of this schema type, together with its envelope. */
export function encodeProtobuf(
  schema: string,
  obj: { apiVersion?: string; kind?: string },
): Uint8Array {
  const writer = newWriter();
  writer.raw(MAGIC);
  const meta = beginMessage(writer, 1);
  writeText(writer, 1, obj.apiVersion ?? "");
  writeText(writer, 2, obj.kind ?? "");
  writer.end(meta);
  const raw = beginMessage(writer, 2);
  writeFields(writer, getStruct(schema), obj as Record<string, unknown>);
  writer.end(raw);
  writeText(writer, 3, "");
  writeText(writer, 4, "");
  return writer.finish().slice(); // copied, because the writer's memory is larger than the message
}

/**
 * Returns the name of an object's schema by its apiVersion and kind. Besides the kinds of the
 * registry, this can be a Status or a Scale, for example. Returns undefined for custom resources
 * and for documents, which have no schema.
 */
export function getProtobufSchema(obj: { apiVersion?: string; kind?: string }): string | undefined {
  const [group, version] = obj.apiVersion?.includes("/")
    ? split(obj.apiVersion, "/")
    : ["", obj.apiVersion ?? ""];
  if (group === "meta.k8s.io") return found(`meta/v1.${obj.kind}`);
  if (group === "") {
    return found(`core/${version}.${obj.kind}`) ?? found(`meta/${version}.${obj.kind}`);
  }
  // The name of a package is the first label of the group: rbac.authorization.k8s.io is called
  // rbac.
  return group.endsWith(".k8s.io") || !group.includes(".")
    ? found(`${group.split(".")[0]}/${version}.${obj.kind}`)
    : undefined;
}

const found = (schema: string): string | undefined => (findStruct(schema) ? schema : undefined);

/**
 * Returns one event of a protobuf watch: its length in four bytes (big-endian), then a meta/v1
 * WatchEvent {type = 1, object = 2 {raw = 1}}. The event has no envelope, but the object in it has
 * one.
 */
export function watchFrame(type: string, object: Uint8Array): Uint8Array {
  const writer = newWriter();
  writer.raw(new Uint8Array(4));
  writeText(writer, 1, type);
  const extension = beginMessage(writer, 2);
  writeBytes(writer, 1, object);
  writer.end(extension);
  const frame = writer.finish();
  new DataView(frame.buffer, frame.byteOffset).setUint32(0, frame.length - 4);
  return frame;
}

/**
 * Decodes what `marshal` has written.
 * @param schema of the type T
 */
export const unmarshal = <T extends object>(schema: string, bytes: Uint8Array): T =>
  decodeMessage(getStruct(schema), bytes) as T;

/** Encodes an object of this schema type without an envelope, as Go's method Marshal does. */
export function marshal(schema: string, obj: object): Uint8Array {
  const writer = newWriter();
  writeFields(writer, getStruct(schema), obj as Record<string, unknown>);
  return writer.finish().slice();
}
