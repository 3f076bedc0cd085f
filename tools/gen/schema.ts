// Compiles the types of Kubernetes' API from packages/api/schema/*.txt into
// packages/api/src/schema/gen. Each group and version becomes one module with a JSON string, which
// is parsed when one of its types is first used.
// Usage: node tools/gen/schema.ts [--check]. With --check it writes nothing, and fails if the
// modules are not up to date.
//
// Each text file first defines names for other types, then structs with their fields, as in Go with
// its protobuf tags:
//
//   Protocol = "TCP" | "UDP" | "SCTP"       a string, with the values that OpenAPI lists
//   Verbs = message []string                a list that is a message of its own in protobuf: {repeated string items = 1}
//   ConfigMapKeySelector atomic             server-side apply treats the struct as one value
//     ...LocalObjectReference 1             in JSON its fields are inlined; in protobuf it is a message with the number 1
//     key: string 2                         required; protobuf number 2
//     optional?: *bool 3                    optional; * is a pointer, whose zero value is written
//     names?: []string 4 written            optional for clients, but servers write it even if it is empty
//     signal?: *string 5 off                known, but its feature is off by default: servers drop it when they read an object
//
// The number can be followed by options. These control how lists and maps are merged:
// patch=merge(KEY) in strategic merge patches, list=map(KEYS) and map=atomic in server-side apply.
// default=JSON sets a default value. Types of other groups are written as meta/v1.ObjectMeta.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../lib/repository.ts";

const input = join(ROOT, "packages/api/schema");
const output = join(ROOT, "packages/api/src/schema/gen");

/** The contents of one schema file. */
interface Package {
  /** The underlying type of each named type. */
  named: Map<string, string>;
  /** The fields of each struct are unparsed lines. */
  structs: Map<string, { atomic: boolean; fields: string[] }>;
}

interface FieldType {
  type: string;
  container?: "[]" | "{}";
  pointer?: boolean;
  /** The name of the named type, if it is one. */
  alias?: string;
  /** Whether protobuf wraps the list in a message. */
  message?: boolean;
}

/** By group and version, such as "core/v1". */
const packages = new Map(
  readdirSync(input)
    .sort()
    .map((file) => [
      file.slice(0, -".txt".length).replace("-", "/"),
      parse(readFileSync(join(input, file), "utf8")),
    ]),
);

function parse(text: string): Package {
  const named: Package["named"] = new Map();
  const structs: Package["structs"] = new Map();
  let fields: string[] = [];
  for (const line of text.split("\n").filter(Boolean)) {
    const [name = "", mark, ...rest] = line.trim().split(" ");
    if (line.startsWith("  ")) {
      fields.push(line.trim());
    } else if (mark === "=") {
      named.set(name, rest.join(" "));
    } else {
      structs.set(name, { atomic: mark === "atomic", fields: (fields = []) });
    }
  }
  return { named, structs };
}

/** Parses a type. For example, "[]Container" in core/v1 is a list ("[]") of core/v1.Container. */
function parseType(text: string, current: string): FieldType {
  if (text.startsWith("*")) return { ...parseType(text.slice(1), current), pointer: true };
  if (text.startsWith("[]")) return { ...parseType(text.slice(2), current), container: "[]" };
  if (text.startsWith("map ")) {
    const { type, container = "", ...value } = parseType(text.slice("map ".length), current);
    return { ...value, type: container + type, container: "{}" };
  }
  if (text === "types.UID") return { type: "string", alias: text };
  if (/^[a-z]\w*$/.test(text)) return { type: text };
  const full = text.includes("/") ? text : `${current}.${text}`;
  const [owner = "", name = ""] = full.split(".");
  const { named, structs } = packages.get(owner) ?? {};
  if (structs?.has(name)) return { type: full };
  const base = named?.get(name);
  if (base === undefined) throw new Error(`${current}: unknown type ${text}`);
  if (base.startsWith('"')) return { type: "string", alias: full };
  return {
    ...parseType(base.replace("message ", ""), owner),
    alias: full,
    message: base.startsWith("message "),
  };
}

const FIELD =
  /^(?:\.\.\.|(?<json>[^ ?]+?)(?<optional>\?)?: )(?<type>(?:map )?\S+)(?: (?<number>\d+))?(?<marks>.*)$/;

function compileField(line: string, current: string): unknown[] {
  const groups = FIELD.exec(line)?.groups;
  if (!groups) throw new Error(`${current}: invalid field: ${line}`);
  const { json = "", optional, type: text = "", number = "0", marks = "" } = groups;
  const { type, container = "", alias, pointer, message } = parseType(text, current);

  const mark = (name: string) => new RegExp(` ${name}=([^( ]*)(?:\\((\\S+)\\))?`).exec(marks) ?? [];
  const [, patch, patchKey] = mark("patch");
  const [, list, listKeys] = mark("list");
  const extra = {
    in: json === "" ? 1 : undefined,
    o: optional && 1,
    w: / written\b/.test(marks) ? 1 : undefined,
    x: / off\b/.test(marks) ? 1 : undefined,
    p: pointer && 1,
    a: alias,
    m: message ? 1 : undefined,
    ps: patch,
    pk: patchKey,
    lt: list,
    lk: listKeys?.split(","),
    st: mark("map")[1],
    d: / default=(.*)/.exec(marks)?.[1],
  };

  return [
    json,
    container + type,
    Number(number),
    ...(Object.values(extra).some((value) => value !== undefined) ? [extra] : []),
  ];
}

function compile({ named, structs }: Package, current: string): object {
  const types: Record<string, unknown[]> = {};
  for (const [name, { fields }] of structs) {
    types[name] = fields.map((line) => compileField(line, current));
  }
  const enums: Record<string, string[]> = {};
  for (const [name, base] of named) {
    if (base.startsWith('"')) enums[name] = base.split(" | ").map((value) => JSON.parse(value));
  }
  return {
    types,
    enums,
    atomic: [...structs].filter(([, { atomic }]) => atomic).map(([name]) => name),
  };
}

const HEAD = "// Generated by tools/gen/schema.ts: do not edit.\n";
const files = new Map<string, string>();
const imports: string[] = [];
const entries: string[] = [];
for (const [current, found] of packages) {
  const file = `${current.replace("/", "-")}.ts`;
  files.set(
    file,
    `${HEAD}export default ${JSON.stringify(JSON.stringify(compile(found, current)))};\n`,
  );
  imports.push(`import ${current.replace("/", "_")} from "./${file}";\n`);
  entries.push(`  "${current}": ${current.replace("/", "_")},\n`);
}
files.set(
  "index.ts",
  `${HEAD}${imports.join("")}\n/** Package → JSON text of its types. */\nexport const PACKAGES: Record<string, string> = {\n${entries.join("")}};\n`,
);

if (process.argv.includes("--check")) {
  const present = readdirSync(output);
  const stale =
    present.length !== files.size ||
    present.some((file) => files.get(file) !== readFileSync(join(output, file), "utf8"));
  if (stale) {
    throw new Error(
      "packages/api/src/schema/gen differs from packages/api/schema: run npm run gen",
    );
  }
} else {
  rmSync(output, { recursive: true, force: true });
  mkdirSync(output, { recursive: true });
  for (const [file, text] of files) writeFileSync(join(output, file), text);
}
