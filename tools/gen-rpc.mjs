// Generates packages/rpc/src/gen from the .proto files: the types of messages and enums, one line per message that describes its
// wire format for the codec, and the methods of the services. Run it with `npm run gen`.
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { createFileRegistry, fromBinary, ScalarType } from "@bufbuild/protobuf";
import { FieldOptions_JSType, FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const out = join(root, "packages/rpc/src/gen");

function describe(...args) {
  const buf = join(root, "node_modules/@bufbuild/buf/bin/buf");
  return execFileSync(
    process.execPath,
    [buf, "build", ...args, "--as-file-descriptor-set", "--exclude-source-info", "-o", "-#format=binpb"],
    {
      cwd: root,
    },
  );
}

/** Maps protobuf's scalar types to [name in the codec, TypeScript type]. */
const SCALARS = {
  [ScalarType.INT32]: ["int", "number"],
  [ScalarType.INT64]: ["int", "number"],
  [ScalarType.UINT32]: ["int", "number"],
  [ScalarType.UINT64]: ["uint64", "number"],
  [ScalarType.BOOL]: ["bool", "boolean"],
  [ScalarType.STRING]: ["string", "string"],
  [ScalarType.BYTES]: ["bytes", "Buffer"],
};
/** 64-bit numbers with `jstype = JS_STRING` become strings, so that they keep all of their digits. */
const IDS = { [ScalarType.INT64]: ["id", "string"], [ScalarType.UINT64]: ["uid", "string"] };

const KINDS = { unary: "unary", server_streaming: "serverStream", client_streaming: "clientStream", bidi_streaming: "bidiStream" };

/** Converts a name such as "etcdserverpb.Compare.CompareResult" to "Compare_CompareResult". */
const nameOf = (type) => (type.parent ? `${nameOf(type.parent)}_${type.name}` : type.name);
const all = (types) => types.flatMap((type) => [type, ...all(type.nestedMessages)]);

/** Writes the generated file for one .proto file. `imports` collects the names that it needs from other files. */
function write(file) {
  const imports = new Map();
  const from = (path, name) => imports.set(path, (imports.get(path) ?? new Set()).add(name));
  const use = (type) => {
    if (type.file !== file) from(`${type.file.name}.ts`, nameOf(type));
    return nameOf(type);
  };

  const elementOf = (field) => {
    if (field.message) return [use(field.message), use(field.message)];
    if (field.enum) return ["int", use(field.enum)];
    const isId = field.proto.options?.jstype === FieldOptions_JSType.JS_STRING;
    const found = (isId && IDS[field.scalar]) || SCALARS[field.scalar];
    if (!found || (field.presence === 1 && !field.oneof)) throw new Error(`${field}: the codec does not know this kind of field yet`);
    return found;
  };
  const typed = (field) => {
    const [kind, type] = elementOf(field);
    if (field.fieldKind === "list") return [`[${kind}]`, `${type}[]`];
    if (field.fieldKind === "map") return [`{${kind}}`, `{ [key: string]: ${type} }`];
    return [kind, field.message && !field.oneof ? `${type} | undefined` : type];
  };

  const messageText = (message) => {
    const name = nameOf(message);
    const members = message.members.map((member) => {
      if (member.kind === "field") return `  ${member.localName}: ${typed(member)[1]};`;
      const cases = member.fields.map((field) => `    | { $case: "${field.localName}"; value: ${typed(field)[1]} }`);
      return [`  ${member.localName}:`, ...cases, "    | undefined;"].join("\n");
    });
    const fields = message.fields
      .toSorted((a, b) => a.number - b.number)
      .map((field) => {
        const oneof = field.oneof ? `${field.oneof.localName}.` : "";
        return `${oneof}${field.localName}:${field.number} ${typed(field)[0]}`;
      });
    const others = [...new Set(message.fields.filter((field) => field.message).map((field) => use(field.message)))];
    const args = [JSON.stringify(fields.join(", ")), ...(others.length > 0 ? [`() => ({ ${others.join(", ")} })`] : [])];
    const body = members.length > 0 ? `{\n${members.join("\n")}\n}` : "{}";
    return `export interface ${name} ${body}\nexport const ${name}: MessageCodec<${name}> = /* @__PURE__ */ new MessageCodec(${args.join(", ")});`;
  };
  const enumText = (type) => {
    const name = nameOf(type);
    const values = type.values.map((value) => `${value.name}: ${value.number}`);
    return `export const ${name} = { ${values.join(", ")} } as const;\nexport type ${name} = (typeof ${name})[keyof typeof ${name}];`;
  };
  const serviceText = (service) => {
    const methods = service.methods.map((method) => {
      from("method.ts", KINDS[method.methodKind]);
      const types = `${use(method.input)}, ${use(method.output)}`;
      return `  ${method.localName}: /* @__PURE__ */ ${KINDS[method.methodKind]}("/${service.typeName}/${method.name}", ${types}),`;
    });
    return `export const ${service.name}Service = {\n${methods.join("\n")}\n};`;
  };

  const messages = all(file.messages).filter((message) => !message.proto.options?.mapEntry);
  const enums = [...file.enums, ...messages.flatMap((message) => message.nestedEnums)];
  // Services come last, because they refer to their messages when the file is loaded.
  const parts = [...enums.map(enumText), ...messages.map(messageText), ...file.services.map(serviceText)];
  from("protobuf/message.ts", "MessageCodec");

  const path = join(out, `${file.name}.ts`);
  const lines = [...imports].sort().map(([target, names]) => {
    const isOurs = target === "method.ts" || target === "protobuf/message.ts";
    const way = relative(dirname(path), join(isOurs ? dirname(out) : out, target));
    return `import { ${[...names].sort().join(", ")} } from "${way.startsWith(".") ? way : `./${way}`}";`;
  });
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(
    path,
    `// Written by tools/gen-rpc.mjs from proto/${file.name}.proto. DO NOT EDIT.\n${lines.join("\n")}\n\n${parts.join("\n\n")}\n`,
  );
}

rmSync(out, { recursive: true, force: true });
const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, describe()));
for (const file of registry.files) if (!file.name.startsWith("google/")) write(file);

// etcd's JSON gateway needs the complete protobuf descriptors of etcd's messages.
writeFileSync(
  join(out, "etcd/descriptors.ts"),
  `// Written by tools/gen-rpc.mjs. DO NOT EDIT.\n\n/** A google.protobuf.FileDescriptorSet of proto/etcd, in base64. */\nexport const ETCD_DESCRIPTORS =\n  "${describe("--path", "proto/etcd").toString("base64")}";\n`,
);
