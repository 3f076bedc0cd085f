// Serializes the message of a gRPC request, with a proto file or with the server's own description
// (https://github.com/grpc/grpc/blob/master/doc/server-reflection.md).
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { errorMessage } from "@flotilla/base";
import { readUserText } from "@flotilla/process/read-input.ts";
import protobuf from "protobufjs";
import descriptor from "protobufjs/ext/descriptor.js";
import protojson from "protobufjs/ext/protojson.js";

const MAX_FILES = 200;
const REFLECTION_METHODS = ["v1", "v1alpha"].map(
  (version) => `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`,
);
/** The fields of the reflection protocol that are needed here. */
const REFLECTION = `
  syntax = "proto3";
  message Request { optional string file = 3; optional string symbol = 4; }
  message Response { Files files = 4; Problem problem = 7; }
  message Files { repeated bytes descriptors = 1; }
  message Problem { string message = 2; }`;

/** Calls a method of the server with one serialized message, and resolves to its reply. */
export type CallMethod = (path: string, message: Buffer) => Promise<Buffer>;

/** Returns an imported file, which may be relative to any directory above the importing one. */
function findImport(name: string, importer: string): string {
  for (let directory = dirname(importer); ; directory = dirname(directory)) {
    if (existsSync(join(directory, name))) return join(directory, name);
    if (directory === dirname(directory)) throw new Error(`${importer}: ${name} doesn't exist`);
  }
}

/** Reads a proto file with its imports. Those that only define options may be missing. */
export function readProtoFile(file: string): protobuf.Root {
  const root = new protobuf.Root();
  const files = new Set([file]);
  for (const path of files) {
    if (files.size > MAX_FILES) throw new Error(`${file} imports more than ${MAX_FILES} files`);
    const { imports = [] } = protobuf.parse(readUserText(path), root, { keepCase: true });
    for (const name of imports) {
      const builtIn = protobuf.common.get(name);
      if (builtIn) {
        root.addJSON(builtIn.nested ?? {});
      } else if (!/^(google|validate|buf|protoc-gen-\w+)\//.test(name)) {
        files.add(findImport(name, path));
      }
    }
  }
  return root;
}

/** Asks a server for the files that define a service. */
export async function reflect(service: string, call: CallMethod): Promise<protobuf.Root> {
  const { root } = protobuf.parse(REFLECTION);
  const ask = async (request: object): Promise<Uint8Array[]> => {
    const message = Buffer.from(root.lookupType("Request").encode(request).finish());
    const reply = await Promise.any(REFLECTION_METHODS.map((path) => call(path, message))).catch(
      ({ errors }: AggregateError) => {
        const reason = `the server has no reflection (${errorMessage(errors[0])}); give its proto file`;
        throw new Error(reason, { cause: errors[0] });
      },
    );
    const type = root.lookupType("Response");
    const { files, problem } = type.toObject(type.decode(reply));
    if (!files) throw new Error(`the server doesn't know ${service}: ${problem?.message}`);
    return files.descriptors ?? [];
  };

  // A server may leave out the dependencies of a file.
  const files = new Map<string, { name: string; dependency: string[] }>();
  let request: object | undefined = { symbol: service };
  for (let i = 0; request && i < MAX_FILES; i++) {
    for (const bytes of await ask(request)) {
      const file = descriptor.FileDescriptorProto.decode(bytes) as protobuf.Message & {
        name: string;
        dependency: string[];
      };
      files.set(file.name, file);
    }
    const missing = [...files.values()]
      .flatMap(({ dependency }) => dependency)
      .find((name) => !files.has(name));
    request = missing === undefined ? undefined : { file: missing };
  }

  return protobuf.Root.fromDescriptor({ file: [...files.values()] });
}

/**
 * Serializes the request of a method such as "shop.Cart/Get".
 * @param message in ProtoJSON, as for grpcurl (https://protobuf.dev/programming-guides/json/)
 * @returns the message in Base64
 * @throws Error if there is no such unary method, or the message doesn't fit it
 */
export function serializeMessage(root: protobuf.Root, method: string, message: object): string {
  const [serviceName = "", name = ""] = method.replace(/^\//, "").split("/");
  const service = root.lookupService(serviceName);
  const found = Object.hasOwn(service.methods, name) ? service.methods[name] : undefined;
  if (!found) throw new Error(`${serviceName} only has ${Object.keys(service.methods).join(", ")}`);
  if (found.requestStream || found.responseStream) throw new Error("the method isn't unary");

  const type = service.lookupType(found.requestType);
  return Buffer.from(type.encode(protojson.fromJson(type, message)).finish()).toString("base64");
}
