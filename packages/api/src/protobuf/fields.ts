import { Writer } from "@flotilla/base/protobuf/writer.ts";

/** Writes fields by their numbers. Zero values are written as well, as Kubernetes does. */

export type { Writer } from "@flotilla/base/protobuf/writer.ts";

export const newWriter = (): Writer => new Writer((sizeBytes) => new Uint8Array(sizeBytes), 512);

const VARINT = 0;
const DOUBLE = 1;
const LENGTH_DELIMITED = 2;

export const writeInt = (writer: Writer, number: number, value: number | bigint): void =>
  void writer.varint(number * 8 + VARINT).varint(value);
/**
 * Writes a double field. The value may be a bigint, because integers beyond 2^53 are parsed as
 * bigints, even where the schema has a float.
 */
export const writeDouble = (writer: Writer, number: number, value: number | bigint): void =>
  void writer.varint(number * 8 + DOUBLE).double(Number(value));
export const writeText = (writer: Writer, number: number, value: string): void =>
  void writer.varint(number * 8 + LENGTH_DELIMITED).string(value);
export const writeBytes = (writer: Writer, number: number, value: Uint8Array): void =>
  void writer.varint(number * 8 + LENGTH_DELIMITED).sized(value);
/**
 * Begins a message inside a message, and returns a position. `writer.end` needs this position to
 * end the message.
 */
export const beginMessage = (writer: Writer, number: number): number =>
  writer.begin(number * 8 + LENGTH_DELIMITED);
