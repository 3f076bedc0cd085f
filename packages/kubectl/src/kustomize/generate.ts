/** Generates ConfigMaps and Secrets from literals and files. */

import type { KubeObject } from "@flotilla/api";
import { toBase64 } from "@flotilla/base";
import { sha256 } from "@noble/hashes/sha2.js";
import type { Environment } from "../environment.ts";
import { CommandError } from "../errors.ts";
import { readValues } from "../flags/key-values.ts";
import { compactJson } from "../print/json.ts";
import type { Generator, GeneratorOptions } from "./kustomization.ts";
import { Resource } from "./resource.ts";

interface WithData extends KubeObject {
  data?: Record<string, string>;
  binaryData?: Record<string, string>;
  immutable?: boolean;
  type?: string;
}

/**
 * Builds the ConfigMap or Secret that a generator describes, from its literals, files and env
 * files.
 * @param at returns the path of a file that the kustomization names
 */
export async function generate(
  kind: "ConfigMap" | "Secret",
  {
    name,
    namespace,
    literals = [],
    files = [],
    envs = [],
    env,
    type = "Opaque",
    options = {},
  }: Generator,
  common: GeneratorOptions,
  deps: { env: Environment; at(path: string): string },
): Promise<Resource> {
  if (!name) throw new CommandError("a configmap must have a name");

  const check = (key: string, taken: ReadonlyMap<string, Uint8Array>) => {
    if (taken.has(key)) {
      throw new CommandError(`configmap ${name} illegally repeats the key \`${key}\``);
    }
  };

  const values = new Map<string, Uint8Array>();
  const sources = [
    {
      "from-env-file": [...envs, ...(env ? [env] : [])].map(deps.at),
      "from-literal": [],
      "from-file": [],
    },
    {
      "from-env-file": [],
      "from-literal": literals,
      "from-file": files.map((source) => withPath(source, deps.at)),
    },
  ];
  for (const source of sources) {
    for (const [key, value] of await readValues(deps.env, source, check)) {
      check(key, values);
      values.set(key, value);
    }
  }

  const labels = { ...common.labels, ...options.labels };
  const annotations = { ...common.annotations, ...options.annotations };
  const metadata = {
    name,
    ...(namespace && { namespace }),
    ...(Object.keys(labels).length > 0 && { labels }),
    ...(Object.keys(annotations).length > 0 && { annotations }),
  };
  const isImmutable = options.immutable ?? common.immutable;
  const object: WithData = {
    apiVersion: "v1",
    kind,
    metadata,
    ...(isImmutable && { immutable: true }),
    ...(kind === "Secret" && { type }),
  };
  addValues(object, values);

  const resource = new Resource(object);
  resource.needsHash = !(options.disableNameSuffixHash ?? common.disableNameSuffixHash);
  return resource;
}

/**
 * Resolves the path in "key=file" or "file" against the kustomization root. The default key is the
 * file's base name.
 */
function withPath(source: string, at: (path: string) => string): string {
  const equals = source.indexOf("=");
  return equals < 0
    ? `${source.split("/").at(-1)}=${at(source)}`
    : `${source.slice(0, equals)}=${at(source.slice(equals + 1))}`;
}

function addValues(object: WithData, values: ReadonlyMap<string, Uint8Array>): void {
  for (const [key, bytes] of values) {
    const text = object.kind === "Secret" ? undefined : textIn(bytes);
    const field = object.kind === "Secret" || text !== undefined ? "data" : "binaryData";
    object[field] = { ...object[field], [key]: text ?? toBase64(bytes) };
  }
}

/** Returns undefined if the bytes aren't valid UTF-8. */
function textIn(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined; // binary data
  }
}

/**
 * Adds a generated object, or merges it with the one of the same name from a base.
 * @throws CommandError
 */
export function addGenerated(
  resources: Resource[],
  added: Resource,
  behavior: Generator["behavior"] = "create",
): void {
  const old = resources.find((one) => one.isNamed(added.object));
  if (behavior === "create") {
    if (old) {
      throw new CommandError(
        `merging from generator: id ${added.id} exists; behavior must be merge or replace`,
      );
    }
    resources.push(added);
    return;
  }

  if (!old) {
    throw new CommandError(
      `merging from generator: id ${added.id} does not exist; cannot merge or replace`,
    );
  }
  const before = old.object as WithData;
  const now = added.object as WithData;
  const isMerged = behavior === "merge";

  for (const field of ["data", "binaryData"] as const) {
    const values = { ...(isMerged && before[field]), ...now[field] };
    if (Object.keys(values).length > 0) {
      before[field] = values;
    } else {
      delete before[field];
    }
  }
  for (const which of ["labels", "annotations"] as const) {
    const texts = { ...old.object.metadata[which], ...now.metadata[which] };
    if (Object.keys(texts).length > 0) before.metadata[which] = texts;
  }
  old.needsHash ||= added.needsHash;
}

const LETTERS: Record<string, string> = { 0: "g", 1: "h", 3: "k", a: "m", e: "t" };
const HASH_LENGTH = 10;

/**
 * Returns the name suffix hash. Some hex digits are replaced, so that it can't look like a word or
 * a number.
 */
export function computeHash({ object }: Resource): string {
  const { kind, data, binaryData, type } = object as WithData;
  // Upstream reads the name from the wrong field, so the hash doesn't depend on it.
  const content = {
    kind,
    name: "",
    data: data ?? "",
    ...(binaryData && { binaryData }),
    ...(kind === "Secret" && { type }),
  };
  const bytes = sha256(new TextEncoder().encode(compactJson(content)));
  const hex = [...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join("");
  return hex.slice(0, HASH_LENGTH).replace(/./g, (digit) => LETTERS[digit] ?? digit);
}
