/** Builds OpenAPI v3 documents, one per group version (KEP-2896). */
import { GIT_VERSION, KUBERNETES_VERSION } from "@flotilla/base";
import type { CustomSchema, Definitions, ResourceDefinition } from "../definition.ts";
import { findStruct } from "../schema/schema.ts";
import { type Gvk, groupVersionKind } from "./operations.ts";
import { buildPaths, type Refer } from "./paths.ts";
import { addSchema, type Describe, openApiName } from "./schema.ts";

type Schema = Record<string, unknown>;

export function openApiV3Index(definitions: Definitions): object {
  const paths: Record<string, object> = {};
  for (const { group, versions } of definitions.groups()) {
    for (const version of versions) {
      const path = group === "" ? `api/${version}` : `apis/${group}/${version}`;
      const found = definitions
        .all()
        .filter((def) => def.group === group && def.version === version);
      paths[path] = { serverRelativeURL: `/openapi/v3/${path}?hash=${hash(found)}` };
    }
  }
  return { paths };
}

/**
 * Returns the hash for a document's URL. Clients cache the document under this URL indefinitely, so
 * the hash depends only on the content, and is the same across replicas and restarts.
 */
function hash(definitions: readonly ResourceDefinition[]): string {
  const content = definitions.map(({ resource, verbs, subresources, custom }) => [
    resource,
    verbs,
    subresources,
    custom?.openApi,
  ]);
  const text = JSON.stringify([GIT_VERSION, content]);
  // FNV-1a gives 32 bits, so it runs twice with different seeds for a 64-bit hash.
  return [2166136261, 16777619]
    .map((start) => fnv(text, start).toString(16).toUpperCase().padStart(8, "0"))
    .join("");
}

function fnv(text: string, start: number): number {
  let value = start;
  for (let at = 0; at < text.length; at++) value = Math.imul(value ^ text.charCodeAt(at), 16777619);
  return value >>> 0;
}

export async function openApiV3(
  definitions: Definitions,
  group: string,
  version: string,
): Promise<object | undefined> {
  const found = definitions.all().filter((def) => def.group === group && def.version === version);
  if (found.length === 0) return undefined;
  const components = new Components(await loadDescriptions());
  const paths = Object.assign({}, ...found.map((def) => buildPaths(def, components.of(def))));
  return {
    openapi: "3.0.0",
    info: { title: "Kubernetes", version: KUBERNETES_VERSION },
    paths,
    components: { schemas: Object.fromEntries(components.schemas) },
  };
}

/**
 * Lazily loads the descriptions for kubectl explain, because they are large and few processes need
 * them.
 */
export async function loadDescriptions(): Promise<Describe> {
  return (await import("./descriptions/index.ts")).describeType;
}

/** The schemas that paths refer to, gathered while the paths are written. */
export class Components {
  readonly schemas = new Map<string, Schema>();
  /** Names of the schemas that come from CustomResourceDefinitions. */
  readonly custom = new Set<string>();
  private readonly describe: Describe;

  constructor(describe: Describe) {
    this.describe = describe;
  }

  /**
   * Adds the schemas of this kind, and returns the function by which its operations refer to their
   * bodies.
   */
  of(def: ResourceDefinition): Refer {
    if (def.custom) return this.customKind(def, def.custom);
    this.addKind(def);
    return (type) => {
      if (type === "object") return this.named(def.schema);
      if (type === "list") return this.list(def);
      if (type === "patch") return this.patch();
      return this.named(type);
    };
  }

  /**
   * Adds the schemas of a custom resource and of its list. The CustomResourceDefinition has the
   * schema of the object, but not the schema of the list.
   */
  private customKind(def: ResourceDefinition, { openApi }: CustomSchema): Refer {
    const name = customName(def);
    const meta = this.named("meta/v1.ObjectMeta");
    const gvk = groupVersionKind(def);
    const properties = openApi["properties"] as Record<string, Schema>;

    this.custom.add(name);
    this.schemas.set(name, {
      ...openApi,
      properties: { ...properties, metadata: { description: METADATA_TEXT, allOf: [meta] } },
      "x-kubernetes-group-version-kind": [gvk],
    });

    this.schemas.set(`${name}List`, {
      type: "object",
      description: `${def.listKind} is a list of ${def.kind}`,
      required: ["items"],
      properties: {
        apiVersion: { type: "string" },
        kind: { type: "string" },
        metadata: { allOf: [this.named("meta/v1.ListMeta")] },
        items: { type: "array", items: { allOf: [{ $ref: PREFIX + name }] } },
      },
      "x-kubernetes-group-version-kind": [{ ...gvk, kind: def.listKind }],
    });

    return (type) => {
      if (type === "object") return { $ref: PREFIX + name };
      if (type === "list") return { $ref: `${PREFIX}${name}List` };
      return type === "patch" ? this.patch() : this.named(type);
    };
  }

  private addKind(def: ResourceDefinition): void {
    this.named(def.schema);
    this.setKind(def.schema, groupVersionKind(def));
  }

  /** Records that a schema describes a kind. Versions with the same fields share a schema. */
  private setKind(full: string, gvk: Gvk): void {
    const schema = this.schema(full);
    const known = (schema["x-kubernetes-group-version-kind"] ?? []) as Gvk[];
    schema["x-kubernetes-group-version-kind"] = [
      ...known.filter(({ version }) => version !== gvk.version),
      gvk,
    ];
  }

  private named(full: string): Schema {
    addSchema(full, PREFIX, this.schemas, this.describe);
    return { $ref: PREFIX + openApiName(full) };
  }

  private schema(full: string): Schema {
    return this.schemas.get(openApiName(full))!;
  }

  private list(def: ResourceDefinition): Schema {
    const full = `${def.schema}List`;
    if (!findStruct(full)) return this.named(def.schema);
    const reference = this.named(full);
    const gvk: Gvk = { ...groupVersionKind(def), kind: def.listKind };
    this.setKind(full, gvk);
    return reference;
  }

  private patch(): Schema {
    const name = openApiName("meta/v1.Patch");
    this.schemas.set(name, {
      type: "object",
      description:
        "A patch of one of the content types above, with the meaning that type gives it.",
    });
    return { $ref: PREFIX + name };
  }
}

const METADATA_TEXT = "Standard object's metadata.";

/**
 * Returns the name of a custom type: CronTab in stable.example.com/v1 is called
 * com.example.stable.v1.CronTab.
 */
const customName = ({ group, version, kind }: ResourceDefinition): string =>
  [...group.split(".").reverse(), version, kind].join(".");

export const PREFIX = "#/components/schemas/";
