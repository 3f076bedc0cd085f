/**
 * The reader and writer of the code in `gen/`. They behave like the classes of @bufbuild/protobuf,
 * except that numbers are rounded where ts-proto would throw: CSI drivers report 2^63 - 1 for
 * "unlimited", CPU counters pass 2^53 ns after 104 days, and durations have fractions. Fields that
 * need all 64 bits, such as IDs, have `jstype = JS_STRING` and are exact.
 */
import { BinaryReader, BinaryWriter as StrictWriter } from "@bufbuild/protobuf/wire";

export { BinaryReader };

/** The limit of protobuf's C++ and Java implementations. */
const MAX_DEPTH = 100;

/**
 * A reader that tracks how deeply messages are nested. `depth` counts the messages that are being
 * decoded.
 */
type NestedReader = BinaryReader & { depth: number };

/**
 * Returns the reader for a message. Its decoder decrements `depth` when it is done.
 * @throws Error if messages are nested too deeply
 */
export function enterMessage(input: BinaryReader | Uint8Array): NestedReader {
  const reader = (input instanceof BinaryReader ? input : new BinaryReader(input)) as NestedReader;
  reader.depth ??= 0;
  if (reader.depth >= MAX_DEPTH) throw new Error("protobuf decode recursion limit exceeded");

  reader.depth++;
  return reader;
}

/** The largest numbers below 2^63 and 2^64. */
const MAX_INT64 = 2 ** 63 - 2 ** 10;
const MAX_UINT64 = 2 ** 64 - 2 ** 11;

const toInteger = (value: number, min: number, max: number): number =>
  Math.max(min, Math.min(max, Math.trunc(value) || 0));

/** Drops fractions, and writes the nearest value that the field can hold. */
export class BinaryWriter extends StrictWriter {
  override int32(value: number): this {
    return super.int32(toInteger(value, -(2 ** 31), 2 ** 31 - 1));
  }

  override int64(value: string | number | bigint): this {
    // Fast path for most values, which avoids bigint.
    if (typeof value === "number" && value >>> 0 === value) return this.uint32(value);
    return super.int64(typeof value === "number" ? toInteger(value, -(2 ** 63), MAX_INT64) : value);
  }

  override uint64(value: string | number | bigint): this {
    if (typeof value === "number" && value >>> 0 === value) return this.uint32(value);
    return super.uint64(typeof value === "number" ? toInteger(value, 0, MAX_UINT64) : value);
  }
}

/** Converts a 64-bit integer to a number. Beyond 2^53, the result is the nearest number. */
export const longToNumber = (value: bigint | string): number => Number(value);
