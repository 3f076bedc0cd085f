/** Removes fields that are not in a structural schema, and fills in the schema's defaults. */

import { goKind } from "../decode/json.ts";
import { cloneJson, setMember } from "../json-equal.ts";
import { MAX_DEPTH, MAX_PROBLEMS } from "../limits.ts";
import { type ConformResult, conform, DecodeError, isObject, pathText } from "../schema/conform.ts";
import { getStruct } from "../schema/schema.ts";
import { getMember, type Structural } from "./structural.ts";

/** Fields that every object has, whether the schema names them or not. */
export const TYPE_FIELDS = new Set(["apiVersion", "kind", "metadata"]);

/**
 * Changes the tree in place: removes unknown fields, and nulls that the schema neither allows nor
 * replaces with a default.
 * @param keepsNulls whether these nulls stay, so that validation finds them
 * @throws DecodeError if metadata has a wrong type, or if the tree is nested too deeply
 */
export function pruneObject(
  schema: Structural,
  tree: Record<string, unknown>,
  keepsNulls = false,
): ConformResult {
  const pruner = new Pruner({ keepsNulls, prunesMetadata: true });
  pruner.resource(schema, tree, "prune");
  return pruner;
}

/**
 * Works like `pruneObject`, for a nested value. The metadata of embedded resources is left
 * unchanged.
 */
export function pruneValue(schema: Structural, value: unknown): ConformResult {
  const pruner = new Pruner({ keepsNulls: false, prunesMetadata: false });
  pruner.value(schema, value, "prune");
  return pruner;
}

/** What happens to the fields of a value that its schema doesn't name. */
type UnknownFields = "keep" | "prune";

/**
 * Prunes values with regard to x-kubernetes-preserve-unknown-fields (upstream: schema/pruning). It
 * keeps the unknown members of the value itself and, if the value is a list, of its items. Members
 * in the schema are pruned by their own schema again.
 */
class Pruner implements ConformResult {
  /**
   * Unknown fields of the resource's metadata, of its schema, and of the metadata of embedded
   * resources.
   */
  private readonly found: [metadata: string[], schema: string[], embedded: string[]] = [[], [], []];
  keys = 0;
  private readonly path: (string | number)[] = [];
  private readonly keepsNulls: boolean;
  private readonly prunesMetadata: boolean;

  constructor({ keepsNulls, prunesMetadata }: { keepsNulls: boolean; prunesMetadata: boolean }) {
    this.keepsNulls = keepsNulls;
    this.prunesMetadata = prunesMetadata;
  }

  get unknown(): string[] {
    return this.found.flatMap((paths) => paths.sort());
  }

  /** Prunes the object itself, or a resource that is embedded in it. */
  resource(schema: Structural, tree: Record<string, unknown>, inherited: UnknownFields): void {
    const { metadata } = tree;
    if (metadata === null && this.path.length > 0 && !this.keepsNulls) {
      tree["metadata"] = {};
    } else if (metadata === null) {
      delete tree["metadata"];
    } else if (metadata !== undefined) {
      if (!isObject(metadata)) {
        throw new DecodeError(
          `json: cannot unmarshal ${goKind(metadata)} into Go struct field .metadata of type v1.ObjectMeta`,
        );
      }
      const { unknown, keys } = conform(getStruct("meta/v1.ObjectMeta"), metadata);
      this.keys += keys;
      const group = this.path.length === 0 ? 0 : 2;
      for (const field of unknown) {
        if (this.found[group].length < MAX_PROBLEMS) {
          this.record([...this.path, "metadata", field], group);
        }
      }
    }
    this.object(schema, tree, inherited, "resource");
  }

  /**
   * Prunes an object. `schema` is undefined if nothing is known about the object, as below
   * `additionalProperties: true`.
   */
  private object(
    schema: Structural | undefined,
    tree: Record<string, unknown>,
    inherited: UnknownFields,
    kind: "resource" | "plain",
  ): void {
    if (this.path.length > MAX_DEPTH) throw new DecodeError("exceeded max depth");
    const keeps = inherited === "keep" || schema?.preserve === true;

    for (const name of Object.keys(tree)) {
      this.keys++;
      if (kind === "resource" && TYPE_FIELDS.has(name)) continue;

      this.path.push(name);
      const member = schema && getMember(schema, name);
      if (
        !this.keepsNulls &&
        tree[name] === null &&
        member &&
        !member.nullable &&
        member.defaultValue === undefined
      ) {
        delete tree[name];
      } else if (member || schema?.additional !== undefined) {
        this.value(member, tree[name], "prune");
      } else {
        this.count(tree[name]);
        if (!keeps) {
          this.record(this.path);
          delete tree[name];
        }
      }
      this.path.pop();
    }
  }

  value(schema: Structural | undefined, value: unknown, inherited: UnknownFields): void {
    const unknownFields = schema?.preserve === true ? "keep" : inherited;
    if (!schema && unknownFields === "keep") {
      this.count(value);
    } else if (Array.isArray(value)) {
      for (const [index, item] of value.entries()) {
        this.path.push(index);
        this.value(schema?.items, item, unknownFields);
        this.path.pop();
      }
    } else if (isObject(value)) {
      if (schema?.embedded && this.prunesMetadata) {
        this.resource(schema, value, unknownFields);
      } else {
        this.object(schema, value, unknownFields, schema?.embedded === true ? "resource" : "plain");
      }
    }
  }

  private record(path: readonly (string | number)[], group: 0 | 1 | 2 = 1): void {
    if (this.found[group].length < MAX_PROBLEMS) this.found[group].push(pathText(path));
  }

  private count(value: unknown, depth = this.path.length): void {
    if (depth > MAX_DEPTH) throw new DecodeError("exceeded max depth");
    if (Array.isArray(value)) {
      for (const item of value) this.count(item, depth + 1);
    } else if (isObject(value)) {
      for (const name in value) {
        this.keys++;
        this.count(value[name], depth + 1);
      }
    }
  }
}

/**
 * Changes the value in place: gives missing members their defaults, including the members of list
 * items and of map values. A null counts as missing if the schema doesn't allow it.
 */
export function defaultObject(schema: Structural, value: unknown): void {
  if (!schema.hasDefaults) return;
  if (Array.isArray(value)) {
    if (!schema.items) return;
    for (const [index, item] of value.entries()) {
      if (item === null && !schema.items.nullable && schema.items.defaultValue !== undefined) {
        value[index] = cloneJson(schema.items.defaultValue);
      }
      defaultObject(schema.items, value[index]);
    }
  } else if (isObject(value)) {
    for (const [name, member] of schema.properties) {
      if (member.defaultValue === undefined) continue;
      const current = Object.hasOwn(value, name) ? value[name] : undefined;
      if (current === undefined || (current === null && !member.nullable)) {
        setMember(value, name, cloneJson(member.defaultValue));
      }
    }
    for (const name of Object.keys(value)) {
      const member = getMember(schema, name);
      if (!member) continue;
      if (value[name] === null && !member.nullable && member.defaultValue !== undefined) {
        value[name] = cloneJson(member.defaultValue);
      }
      defaultObject(member, value[name]);
    }
  }
}
