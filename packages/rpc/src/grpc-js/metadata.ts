import type * as grpc from "@grpc/grpc-js";
import type { Metadata } from "../rpc-error.ts";
import type { GrpcJs } from "./load.ts";

/**
 * Converts metadata for grpc-js. grpc-js takes binary values as buffers, while `Metadata` has them
 * in base64.
 */
export function toGrpcJs(library: GrpcJs, metadata: Metadata): grpc.Metadata {
  const converted = new library.Metadata();
  for (const [name, value] of Object.entries(metadata)) {
    converted.set(name, name.endsWith("-bin") ? Buffer.from(value, "base64") : value);
  }
  return converted;
}

export function fromGrpcJs(metadata: grpc.Metadata): Metadata {
  const entries = Object.entries(metadata.getMap());
  return Object.fromEntries(
    entries.map(([name, value]) => [
      name,
      typeof value === "string" ? value : value.toString("base64"),
    ]),
  );
}
