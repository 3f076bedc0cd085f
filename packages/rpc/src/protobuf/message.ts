import { WireError } from "@flotilla/base/protobuf/reader.ts";
import type { DeepPartial, MessageFns } from "../gen/etcd/kv.ts";

// ts-proto repeats these two types in every file.
export type { DeepPartial, MessageFns };

/**
 * Decodes a message from an untrusted peer.
 * @throws WireError if it is malformed. A server reports that as INVALID_ARGUMENT
 */
export function decode<T>(type: { decode(bytes: Buffer): T }, bytes: Buffer): T {
  try {
    return type.decode(bytes);
  } catch (cause) {
    if (cause instanceof WireError) throw cause;
    throw new WireError(`proto: ${(cause as Error).message}`, { cause });
  }
}

/** Encodes a message, of which missing fields count as zero. */
export function encode<T>(type: MessageFns<T>, message: DeepPartial<T>): Buffer {
  return Buffer.from(type.encode(type.create(message)).finish());
}
