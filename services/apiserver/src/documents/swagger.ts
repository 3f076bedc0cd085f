/**
 * Assembles /openapi/v2, the one document that describes all kinds. Clients such as Helm and Argo
 * CD can apply nothing if they can't parse it. So each custom kind and each extension server
 * contributes a part, with these invariants:
 * 1. A part is added completely or not at all, and only if it can be encoded and client-go can
 *    parse it.
 * 2. A part never replaces what an earlier one has defined. The built-in kinds come first.
 */
import {
  encodeSwagger,
  isObject,
  openApiV2,
  type ResourceDefinition,
  type SwaggerDocument,
} from "@flotilla/api";
import type { Clock, Logger } from "@flotilla/base";
import { pacer } from "../request/pacer.ts";

type Part = Pick<SwaggerDocument, "paths" | "definitions">;

export interface SwaggerDeps {
  clock: Clock;
  log: Logger;
}

/** What an extension server has returned for /openapi/v2. */
export interface RemoteSwagger {
  group: string;
  version: string;
  json: unknown;
}

const DEFINITION_PREFIX = "#/definitions/";
const PARAMETER_PREFIX = "#/parameters/";
const KIND_EXTENSION = "x-kubernetes-group-version-kind";
const TYPES = new Set<unknown>([
  undefined,
  "",
  "array",
  "boolean",
  "integer",
  "number",
  "object",
  "string",
]);
/** Bounds what a small document with many references to one large parameter can grow to. */
const MAX_INLINED_CHARS = 32 * 1024 * 1024;

export async function buildSwagger(
  kinds: readonly ResourceDefinition[],
  remotes: readonly RemoteSwagger[],
  { clock, log }: SwaggerDeps,
): Promise<SwaggerDocument> {
  const document = await openApiV2(kinds.filter(({ custom }) => !custom));
  const pace = pacer(clock);
  const add = async (source: string, build: () => Part | Promise<Part>) => {
    await pace();
    try {
      addPart(document, await build());
    } catch (error) {
      // Whatever is wrong with one part, the others must be served.
      log.error("omitted an API from OpenAPI v2", { source, error });
    }
  };

  for (const kind of kinds) {
    if (kind.custom) {
      await add(`${kind.resource}.${kind.version}.${kind.group}`, () => openApiV2([kind]));
    }
  }
  for (const remote of remotes) {
    await add(`${remote.version}.${remote.group}`, () => readRemotePart(remote, kinds));
  }
  return document;
}

function addPart(document: SwaggerDocument, part: Part): void {
  const paths = omitKnown(part.paths, document.paths);
  const definitions = omitKnown(part.definitions, document.definitions);

  const isDefined = (name: string) =>
    Object.hasOwn(definitions, name) || Object.hasOwn(document.definitions, name);
  for (const schema of Object.values(definitions)) checkSchema(schema, isDefined);
  encodeSwagger({ ...document, paths, definitions });

  Object.assign(document.paths, paths);
  Object.assign(document.definitions, definitions);
}

const omitKnown = <T>(entries: Record<string, T>, known: object): Record<string, T> =>
  Object.fromEntries(Object.entries(entries).filter(([name]) => !(name in known)));

/**
 * Throws for a schema that makes client-go reject the whole document (kube-openapi/pkg/util/proto).
 */
function checkSchema(schema: unknown, isDefined: (name: string) => boolean): void {
  if (!isObject(schema)) throw new Error("a schema is not an object");
  const { $ref, type, items, properties, additionalProperties } = schema;
  if (!TYPES.has(type)) throw new Error(`unknown type ${JSON.stringify(type)}`);
  if (type === "array" && !items) throw new Error("an array has no items");
  if ($ref !== undefined) {
    const resolves =
      typeof $ref === "string" &&
      $ref.startsWith(DEFINITION_PREFIX) &&
      isDefined($ref.slice(DEFINITION_PREFIX.length));
    if (!resolves) throw new Error(`unknown reference ${JSON.stringify($ref)}`);
    if (type !== undefined || properties) {
      throw new Error(`the reference ${$ref} has a type or properties`);
    }
  }

  for (const property of Object.values(properties ?? {})) checkSchema(property, isDefined);
  if (items) checkSchema(items, isDefined);
  if (typeof additionalProperties === "object") checkSchema(additionalProperties, isDefined);
}

/** Returns the server's definitions, and the paths of its own group and version. */
function readRemotePart(
  { group, version, json }: RemoteSwagger,
  localKinds: readonly ResourceDefinition[],
): Part {
  const {
    paths = {},
    definitions = {},
    parameters = {},
  } = json as Partial<Part> & { parameters?: Record<string, unknown> };
  let inlinedChars = 0;

  // Servers that are built with k8s.io/apiserver define common parameters once. Their names are
  // only unique within that document.
  const resolve = (parameter: { $ref?: string }): unknown => {
    if (parameter.$ref === undefined) return parameter;
    const shared = parameters[parameter.$ref.replace(PARAMETER_PREFIX, "")];
    if (!isObject(shared)) throw new Error(`unknown parameter ${parameter.$ref}`);
    inlinedChars += JSON.stringify(shared).length;
    if (inlinedChars > MAX_INLINED_CHARS) throw new Error("the parameters are too large");
    return shared;
  };
  const inline = <T>(owner: T): T =>
    isObject(owner) && Array.isArray(owner["parameters"])
      ? { ...owner, parameters: owner["parameters"].map(resolve) }
      : owner;

  // One document may describe several versions of the group, but others may be served locally.
  const localVersions = new Set<unknown>(
    localKinds.filter((kind) => kind.group === group).map((kind) => kind.version),
  );
  const isOwn = (kind: unknown) =>
    isObject(kind) && kind["group"] === group && !localVersions.has(kind["version"]);

  const ownPaths: Part["paths"] = {};
  for (const [path, item] of Object.entries(paths)) {
    if (!path.startsWith(`/apis/${group}/${version}/`)) continue;
    ownPaths[path] = inline(
      Object.fromEntries(
        Object.entries(item).map(([method, operation]) => [
          method,
          omitForeignKinds(inline(operation), isOwn),
        ]),
      ),
    );
  }

  const ownDefinitions = Object.fromEntries(
    Object.entries(definitions).map(([name, schema]) => [name, omitForeignKinds(schema, isOwn)]),
  );
  return { paths: ownPaths, definitions: ownDefinitions };
}

/**
 * Removes the kinds of other servers that a definition or an operation claims to describe. Clients
 * find a kind's schema by this claim, not by its name.
 */
function omitForeignKinds<T>(owner: T, isOwn: (kind: unknown) => boolean): T {
  if (!isObject(owner)) return owner;

  const { [KIND_EXTENSION]: kinds, ...rest } = owner;
  if (Array.isArray(kinds)) return { ...owner, [KIND_EXTENSION]: kinds.filter(isOwn) };
  return isOwn(kinds) ? owner : (rest as T);
}
