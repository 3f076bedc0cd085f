import {
  createFileRegistry,
  type DescMessage,
  type FileRegistry,
  fromBinary,
  fromJson,
  type JsonValue,
  toBinary,
  toJson,
} from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import { Code, RpcError } from "@flotilla/rpc";
import { ETCD_DESCRIPTORS } from "@flotilla/rpc/etcd/descriptors";

/**
 * A method of etcd's API that transcodes its messages between protobuf and JSON. The format is
 * ProtoJSON (protobuf.dev/programming-guides/json): bytes in base64, 64-bit integers as strings,
 * and unset fields omitted. As in etcd, responses use the field names of the .proto files. Requests
 * may also use camelCase.
 */
export interface JsonMethod {
  readonly path: string;
  readonly streaming: boolean;
  /**
   * Converts a request from JSON to Protobuf.
   * @throws RpcError if the text isn't a valid message
   */
  encode(json: string): Uint8Array;
  decode(message: Uint8Array): unknown;
}

let registry: FileRegistry | undefined;

/**
 * Returns the JSON codec of a method.
 * @param path the method's path in gRPC, such as "/etcdserverpb.KV/Range"
 */
export function jsonMethod(path: string): JsonMethod {
  registry ??= createFileRegistry(
    fromBinary(FileDescriptorSetSchema, Buffer.from(ETCD_DESCRIPTORS, "base64")),
  );
  const [, service, name] = path.split("/");
  const method = registry.getService(service!)?.methods.find((m) => m.name === name);
  if (!method) throw new Error(`the descriptors have no method ${path}`);
  const { input, output, methodKind } = method;
  return {
    path,
    streaming: methodKind !== "unary",
    encode: (json) => toBinary(input, readJson(input, json)),
    decode: (message) => toJson(output, fromBinary(output, message), { useProtoFieldName: true }),
  };
}

function readJson(type: DescMessage, json: string) {
  try {
    return fromJson(type, knownFields(type, JSON.parse(json)));
  } catch (error) {
    throw new RpcError(Code.INVALID_ARGUMENT, (error as Error).message, {}, { cause: error });
  }
}

/**
 * Removes unknown fields, so that requests of newer clients are accepted, as in etcd. The library's
 * own option for this would also ignore invalid enum values, such as a misspelled `sort_order`.
 */
function knownFields(type: DescMessage, value: JsonValue): JsonValue {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const known: [string, JsonValue][] = [];
  for (const [name, inner] of Object.entries(value)) {
    const field = type.fields.find((f) => f.name === name || f.jsonName === name);
    if (!field) continue;
    const { message } = field;
    if (!message) {
      known.push([name, inner]);
    } else {
      known.push([
        name,
        Array.isArray(inner)
          ? inner.map((item) => knownFields(message, item))
          : knownFields(message, inner),
      ]);
    }
  }
  return Object.fromEntries(known);
}
