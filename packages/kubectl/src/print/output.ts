/** The formats of -o that print whole objects. */

import { getApiGroup, getSchemaName, isObject, type KubeObject } from "@flotilla/api";
import { deeplySorted, inGoOrder } from "@flotilla/api/patch/go-order.ts";
import { findStruct } from "@flotilla/api/schema/schema.ts";
import { afterLast } from "@flotilla/base";
import type { Files } from "../environment.ts";
import { CommandError } from "../errors.ts";
import { bool, boolOnByDefault, text } from "../flags/flag.ts";
import { quote } from "./go-text.ts";
import { prettyJson } from "./json.ts";
import { kyamlText } from "./kyaml.ts";
import {
  GO_FORMATS,
  PATH_FORMATS,
  type Print,
  type TemplateFlags,
  templatePrinter,
} from "./templates.ts";
import { yamlText } from "./yaml.ts";

export type { Print } from "./templates.ts";

const FORMATS = ["json", "yaml", "kyaml", "name", ...GO_FORMATS, ...PATH_FORMATS];

/** The flags of all commands that can print objects. */
export const OUTPUT_FLAGS = {
  output: text(
    "How objects are printed: json, yaml, kyaml, name, jsonpath=TEMPLATE, jsonpath-as-json=TEMPLATE, jsonpath-file=FILE, go-template=TEMPLATE or go-template-file=FILE.",
    "o",
  ),
  template: text("The template for -o go-template or -o jsonpath, or the file that contains it."),
  "allow-missing-template-keys": boolOnByDefault(
    "Ignore missing fields in templates instead of failing.",
  ),
  "show-managed-fields": bool("Keep managedFields in the output."),
};

export interface OutputFlags extends TemplateFlags {
  readonly "show-managed-fields": boolean;
}

/**
 * The key order in JSON and KYAML. The real kubectl decodes most objects as unstructured, and
 * prints them sorted. Some commands use typed objects, and print fields in declaration order, with
 * null for some unset ones. "given" keeps the order.
 */
export type MemberOrder = "sorted" | "declared" | "given";

/**
 * Returns the function that prints objects in the format that the user has chosen.
 * @throws CommandError if there is no such format
 */
export async function createPrinter(
  flags: OutputFlags,
  files: Files,
  more: readonly string[] = [],
  order: MemberOrder = "sorted",
): Promise<Print> {
  const output = flags.output === "" && flags.template !== "" ? "go-template" : flags.output;
  const ordered = { sorted: deeplySorted, declared: asDeclared, given: (object: object) => object }[
    order
  ] as (object: object) => object;
  const shown = (object: object) => ordered(withoutManagedFields(object, flags));
  switch (output.toLowerCase()) {
    case "json":
      return (object) => `${prettyJson(shown(object), { sorted: false })}\n`;
    case "yaml":
      return documents((object) => yamlText(shown(object)));
    case "kyaml":
      return (object) => kyamlText(shown(object));
    case "name":
      return (object) =>
        getItems(object)
          .map((item) => `${formatObjectName(item)}\n`)
          .join("");
  }
  const printer = await templatePrinter({ ...flags, output }, files);
  if (printer) return printer;
  throw noPrinter(output, [...FORMATS, ...more]);
}

export const noPrinter = (output: string, formats: readonly string[]): CommandError =>
  new CommandError(
    `unable to match a printer suitable for the output format ${quote(output)}, allowed formats are: ${formats.toSorted().join(",")}`,
  );

/**
 * Puts the members of an object, or of all objects in a list, into the order of their declaration.
 */
function asDeclared(object: object): object {
  if ("items" in object && Array.isArray(object.items)) {
    return { ...object, items: object.items.map(asDeclared) };
  }
  const { apiVersion = "", kind = "" } = object as KubeObject;
  const type = findStruct(
    getSchemaName({ group: getApiGroup(apiVersion), version: afterLast(apiVersion, "/"), kind }),
  );
  return type ? inGoOrder(type, object as Record<string, unknown>) : object;
}

/** Puts a line with --- between objects. */
function documents(print: Print): Print {
  let count = 0;
  return (object) => (count++ === 0 ? "" : "---\n") + print(object);
}

export const getItems = (object: object): KubeObject[] =>
  "items" in object && Array.isArray(object.items) ? object.items : [object as KubeObject];

/** Formats an object's kind and name, such as "deployment.apps/web". */
export function formatObjectName({ apiVersion = "", kind = "", metadata }: KubeObject): string {
  const group = getApiGroup(apiVersion);
  return `${kind.toLowerCase()}${group === "" ? "" : `.${group}`}/${metadata?.name || "<unknown>"}`;
}

/** Leaves out metadata.managedFields, unless the user wants to see it. */
function withoutManagedFields(object: object, flags: OutputFlags): object {
  if (flags["show-managed-fields"]) return object;
  const without = (item: KubeObject): KubeObject => {
    if (!isObject(item.metadata) || !("managedFields" in item.metadata)) return item;
    const { managedFields: _, ...metadata } = item.metadata;
    return { ...item, metadata };
  };
  return "items" in object && Array.isArray(object.items)
    ? { ...object, items: object.items.map(without) }
    : without(object as KubeObject);
}
