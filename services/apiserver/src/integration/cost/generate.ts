/**
 * Generates seeded random inputs: repeated syntax fragments, and objects of every kind in which one
 * or two fields are huge.
 */
import { readFileSync } from "node:fs";
import {
  builtinDefinitions,
  encodeProtobuf,
  groupVersion,
  type ResourceDefinition,
} from "@flotilla/api";
import { type Field, getStruct, type StructType } from "@flotilla/api/schema/schema.ts";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { parseAllDocuments } from "yaml";
import { type Path, withValueAt } from "../../admission/testing/malformed-values.ts";
import { buildMap, generateName, type Input, MEDIA, pump, type Request, times } from "./input.ts";
import { THINGS } from "./measure.ts";

const pick = <T>(random: Random, choices: readonly T[]): T =>
  choices[randomInt(random, choices.length)]!;

export function generate(seed: number): Input {
  const random = seededRandom(seed);
  const { name, build } = random.next() < 0.15 ? syntaxInput(random) : objectInput(random);
  return { name: `seed ${seed}: ${name}`, build };
}

const TOKENS = [
  ...`[]{},:"'\\#?|>-\n\r\t 1a_.`,
  "- ",
  ": ",
  "? ",
  "&a ",
  "*a",
  "!!str ",
  "<<: ",
  "\n ",
  "---\n",
  '"a":',
  "0x",
  "\ufeff",
];

function syntaxInput(random: Random): Input {
  const fragment = (min: number) =>
    times(min + randomInt(random, 3), () => pick(random, TOKENS)).join("");
  const start = pick(random, [
    "spec: ",
    "spec:\n a: |\n  ",
    'spec: "',
    "spec: [",
    "a: &a {b: c}\nspec:\n ",
    '{"spec":',
  ]);

  const first = fragment(1);
  const second = random.next() < 0.5 ? first : fragment(1);
  const end = fragment(0);
  const contentType = start.startsWith("{") ? MEDIA.json : MEDIA.yaml;

  return {
    name: `${contentType} ${JSON.stringify([start, first, second, end])}`,
    build: (size) => [
      {
        method: "POST",
        uri: THINGS,
        contentType,
        body: start + pump(first, size / 2) + pump(second, size / 2) + end,
      },
    ],
  };
}

const POD_SPEC = { containers: [{ name: "c", image: "i" }] };
const SAMPLES: { kind: string; spec?: object }[] = [
  { kind: "Pod", spec: POD_SPEC },
  { kind: "Service", spec: { ports: [{ port: 80 }] } },
  ...parseAllDocuments(readFileSync(new URL("../kinds.yaml", import.meta.url), "utf8")).map(
    (each) => each.toJS(),
  ),
];

/** A field of a kind, through the first item of each list. */
interface Site {
  def: ResourceDefinition;
  path: Path;
  field: Field;
}

function* walkSites(
  def: ResourceDefinition,
  type: StructType,
  seen: Set<StructType>,
  path: Path = [],
): Generator<Site> {
  if (seen.has(type)) return;
  seen.add(type);
  for (const field of type.fields.values()) {
    if (field.featureDisabled) continue;
    yield { def, path: [...path, field.json], field };
    const step: Path = { one: [], list: [0], map: ["k"], "map-of-lists": ["k", 0] }[
      field.container
    ];
    if (field.ref !== undefined) {
      yield* walkSites(def, getStruct(field.ref), seen, [...path, field.json, ...step]);
    }
  }
}

/** Each type is visited in the first kind that has it, and pods come first. */
const SITES = ((): Site[] => {
  const seen = new Set<StructType>();
  const stored = builtinDefinitions()
    .all()
    .filter(({ storage, verbs }) => storage && verbs.includes("create"));
  const ordered = [...stored.filter(({ kind }) => kind === "Pod"), ...stored];
  return ordered.flatMap((def) => [...walkSites(def, getStruct(def.schema), seen)]);
})();
const COLLECTIONS = SITES.filter(({ field }) => field.container !== "one");
const STRINGS = SITES.filter(
  ({ field }) =>
    field.container === "one" && (field.scalar === "string" || field.scalar === "bytes"),
);

const STRING_UNITS = ["a", "1", " ", "a.", "a-", "/", "../", "1,", "*", "$(", "<", "\n", ":", "é"];
const ITEM_STRINGS: Record<string, (index: number) => string> = {
  same: () => "a",
  distinct: generateName,
  paths: (index) => `/${generateName(index)}`,
  domains: (index) => `a.io/${generateName(index)}`,
  addresses: (index) => `10.${index >> 16}.${(index >> 8) & 255}.${index & 255}`,
};

/** Returns a value for one item. `include` selects which optional fields of a struct are set. */
function generateItem(
  field: Field,
  text: string,
  index: number,
  include: (field: Field) => boolean,
  depth = 0,
): unknown {
  if (field.ref === undefined) {
    if (field.scalar === "int32" || field.scalar === "int64" || field.scalar === "intstr") {
      return text === "a" ? 1 : index + 1;
    }
    return field.scalar === "bool"
      ? true
      : field.scalar === "quantity"
        ? "1"
        : field.scalar === "bytes"
          ? ""
          : text;
  }
  const item: Record<string, unknown> = {};
  for (const inner of getStruct(field.ref).fields.values()) {
    if (depth > 2 || inner.scalar?.includes("time") || inner.container.startsWith("map")) continue;
    if (inner.optional && inner.json !== "name" && !include(inner)) continue;
    const value = generateItem(inner, text, index, include, depth + 1);
    item[inner.json] = inner.container === "list" ? [value] : value;
  }
  return item;
}

function filler(
  random: Random,
  { field, path }: Site,
  strings: string,
): { name: string; fill(size: number): unknown } {
  if (field.container === "one") {
    const unit = pick(random, STRING_UNITS);
    return {
      name: `${path.join(".")} = ${JSON.stringify(unit)}…`,
      fill: (size) => `${pump(unit, size / Buffer.byteLength(unit[0]!))}!`,
    };
  }
  const chosen = new Map<Field, boolean>();
  const fraction = pick(random, [0, 0.1, 0.3]);
  const include = (inner: Field) =>
    chosen.get(inner) ?? chosen.set(inner, random.next() < fraction).get(inner)!;
  const item = (index: number) =>
    generateItem(field, ITEM_STRINGS[strings]!(index), index, include);
  const itemBytes = JSON.stringify(item(50_000)).length + 1;
  const entry = (index: number) => (field.container === "map" ? item(index) : [item(index)]);
  return {
    name: `${path.join(".")} = ${JSON.stringify(item(1)).slice(0, 100)}…`,
    fill: (size) =>
      field.container === "list"
        ? times(size / itemBytes, item)
        : buildMap(size / (itemBytes + 10), entry),
  };
}

function objectInput(random: Random): Input {
  const first = pick(random, random.next() < 0.3 ? STRINGS : COLLECTIONS);
  const { def } = first;

  // Two large fields find the checks that compare each item of one with each item of the other.
  const near = COLLECTIONS.filter(
    (site) =>
      site.def === def &&
      site.path[0] === first.path[0] &&
      site.path.length <= first.path.length + 2,
  );
  const sites = near.length > 0 && random.next() < 0.5 ? [first, pick(random, near)] : [first];
  sites.sort((a, b) => a.path.length - b.path.length);

  const strings = pick(random, Object.keys(ITEM_STRINGS));
  const fillers = sites.map((site) => filler(random, site, strings));
  const writeMode =
    first.path[0] === "status"
      ? "status"
      : pick(random, ["create", "create", "protobuf", "update", "strategic", "apply"]);

  const apiVersion = groupVersion(def.group, def.version);
  const sample = {
    metadata: { name: "x" },
    ...SAMPLES.find(({ kind }) => kind === def.kind),
    apiVersion,
    kind: def.kind,
  };
  const uri = `${def.group ? "/apis" : "/api"}/${apiVersion}${def.namespaced ? "/namespaces/ns" : ""}/${def.resource}`;

  const build = (size: number): Request[] => {
    let object: unknown = sample;
    for (const [index, { path }] of sites.entries()) {
      object = withValueAt(object, path, fillers[index]!.fill(size / sites.length));
    }
    const body = JSON.stringify(object);
    const create = { method: "POST", uri, body };
    const createSample = { ...create, body: JSON.stringify(sample) };
    const named = `${uri}/${sample.metadata.name}`;

    if (writeMode === "create") return [create];
    if (writeMode === "protobuf") {
      return [
        {
          ...create,
          contentType: MEDIA.protobuf,
          body: encodeProtobuf(def.schema, object as object),
        },
      ];
    }
    if (writeMode === "status") {
      return times(3, (i) =>
        i === 0
          ? createSample
          : { method: "PATCH", uri: `${named}/status`, contentType: MEDIA.merge, body },
      );
    }

    // If the large object is rejected, the sample is there to be updated.
    if (writeMode === "update") return [create, createSample, { method: "PUT", uri: named, body }];
    const contentType = writeMode === "apply" ? MEDIA.apply : MEDIA.strategic;
    return [
      create,
      createSample,
      { method: "PATCH", uri: `${named}?fieldManager=m`, contentType, body },
    ];
  };

  return {
    name: `${writeMode} ${def.kind} ${fillers.map(({ name }) => name).join(" and ")}`,
    build,
  };
}
