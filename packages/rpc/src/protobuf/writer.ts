import { Writer as AnyWriter } from "@flotilla/base/protobuf/writer.ts";

const allocate = (sizeBytes: number): Buffer => Buffer.allocUnsafe(sizeBytes);

/**
 * Writes protobuf into memory from Node's allocator, which is faster because the memory isn't
 * cleared first.
 */
export class Writer extends AnyWriter<Buffer> {
  constructor(sizeBytes?: number, reserveBytes?: number, memory?: Buffer) {
    super(allocate, sizeBytes, reserveBytes, memory);
  }
}
