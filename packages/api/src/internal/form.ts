/**
 * Some upstream errors print values as internal types, such as `{"Name":"a","TopologyKeys":null}`.
 * Clients match on these messages, so this module reproduces them.
 */
import { split } from "@flotilla/base";
import { escapedAsInGo } from "../json-text.ts";
import { inGoOrder } from "../patch/go-order.ts";
import { asSent } from "../schema/as-sent.ts";
import { isObject } from "../schema/conform.ts";
import { type Field, getStruct, getZero, type StructType } from "../schema/schema.ts";
import { LAYOUTS } from "./layouts.ts";
import { unifiedDiff } from "./unified-diff.ts";

interface Member {
  /** The internal name, or undefined for the metadata, whose members are shown as in version v1. */
  readonly name: string | undefined;
  readonly field: Field;
  readonly pointer: boolean;
}

const METADATA = "...ObjectMeta";

/**
 * Maps internal types such as core.PodSpec to their field lists. Parsed lazily, when a message
 * first needs them.
 */
let texts: Map<string, readonly string[]> | undefined;
const layouts = new Map<StructType, readonly Member[]>();

/**
 * Returns the value as upstream's JSON encoder shows its internal type.
 * @param type the type in version v1, such as core/v1.PodSpec
 */
export function internalForm(type: string, value: object | undefined): object | null {
  return value === undefined ? null : struct(getStruct(type), value as Record<string, unknown>);
}

/**
 * Returns the diff between two values of this type, as upstream appends it to errors about
 * immutable fields.
 */
export const internalDifference = (type: string, before: object, after: object): string =>
  unifiedDiff(indented(internalForm(type, before)), indented(internalForm(type, after)));

const indented = (value: unknown): string => escapedAsInGo(JSON.stringify(value, null, 1));

function struct(type: StructType, value: Record<string, unknown>): Record<string, unknown> {
  const layout = getLayout(type);
  if (layout === undefined) return inGoOrder(type, value);
  const result: Record<string, unknown> = {};
  for (const { name, field, pointer } of layout) {
    const member = value[field.json] ?? asSent(value, field.json);
    if (name === undefined) {
      Object.assign(
        result,
        struct(getStruct(field.ref!), (member ?? {}) as Record<string, unknown>),
      );
    } else {
      result[name] = convertMember(type, field, pointer, member, value);
    }
  }
  return result;
}

function convertMember(
  type: StructType,
  field: Field,
  pointer: boolean,
  member: unknown,
  parent: Record<string, unknown>,
): unknown {
  if (type.name === "core/v1.PodSpec" && field.json === "securityContext") {
    return podSecurityContext(parent);
  }
  if (field.container === "list" && Array.isArray(member)) {
    return member.map((item) => element(field, item));
  }
  if (field.container !== "one" && isObject(member)) {
    const names = Object.keys(member).sort();
    return Object.fromEntries(names.map((name) => [name, element(field, member[name])]));
  }
  if (member !== undefined && member !== null) return element(field, member);
  if (pointer || field.container !== "one") return null;
  return field.ref === undefined ? (getZero(field) ?? null) : struct(getStruct(field.ref), {});
}

function element(field: Field, value: unknown): unknown {
  if (field.ref !== undefined && isObject(value)) return struct(getStruct(field.ref), value);
  // In the schema of a custom resource, these hold another schema or something else. Internally,
  // each has a member of its own.
  if (field.scalar === "schemaOrArray") return internalItems(value);
  if (field.scalar === "schemaOrStrings") {
    return { Schema: schemaIn(value), Property: Array.isArray(value) ? value : null };
  }
  if (field.scalar === "schemaOrBool") return { Allows: value !== false, Schema: schemaIn(value) };
  return value;
}

/** Returns the internal form of a schema's `items`. */
export const internalItems = (items: unknown): object => ({
  Schema: schemaIn(items),
  JSONSchemas: Array.isArray(items) ? items.map(schemaIn) : null,
});

const schemaIn = (value: unknown): object | null =>
  internalForm("apiextensions/v1.JSONSchemaProps", isObject(value) ? value : undefined);

/**
 * Returns a pod's security context in upstream's internal form. Internally, the other fields named
 * here belong to the security context, too.
 */
function podSecurityContext({
  securityContext,
  hostNetwork,
  hostPID,
  hostIPC,
  shareProcessNamespace,
  hostUsers,
}: Record<string, unknown>) {
  return {
    HostNetwork: hostNetwork ?? false,
    HostPID: hostPID ?? false,
    HostIPC: hostIPC ?? false,
    ShareProcessNamespace: shareProcessNamespace ?? null,
    HostUsers: hostUsers ?? null,
    ...struct(
      getStruct("core/v1.PodSecurityContext"),
      (securityContext ?? {}) as Record<string, unknown>,
    ),
  };
}

function getLayout(type: StructType): readonly Member[] | undefined {
  const known = layouts.get(type);
  if (known) return known;
  texts ??= new Map(
    LAYOUTS.trim()
      .split("\n")
      .map((line) => split(line, " "))
      .map(([name, ...members]) => [name, members.filter((member) => member !== "")]),
  );
  const members = texts.get(type.name.replace(/\/v\d+/, ""))?.map((text) => memberIn(type, text));
  if (members) layouts.set(type, members);
  return members;
}

function memberIn(type: StructType, text: string): Member {
  if (text === METADATA) {
    return { name: undefined, field: type.fields.get("metadata")!, pointer: false };
  }
  const [marked = "", renamed] = text.split("=");
  const name = marked.replace("*", "");
  const requested = (renamed ?? name).toLowerCase();
  const field = [...type.fields.values()].find(({ json }) => json.toLowerCase() === requested);
  if (field === undefined) throw new Error(`${type.name} has no field for ${text}`);
  return { name, field, pointer: marked.endsWith("*") };
}
