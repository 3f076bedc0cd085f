/**
 * Finds the descriptions of types and fields. They are only loaded when a client requests a
 * document.
 */
import { DESCRIPTIONS } from "../../kinds/descriptions.ts";
import common from "./common.ts";
import meta from "./meta-v1.ts";

interface TypeText {
  text: string;
  /** The name of another type whose fields have the same descriptions. */
  like: string | undefined;
  fields: Map<string, string>;
}

const LINE = /^( {2})?([^\s:]+)(?: = (\w+))?: (.*)$/;

function parse(texts: string): Map<string, TypeText> {
  const types = new Map<string, TypeText>();
  let current: TypeText | undefined;
  for (const line of texts.split("\n")) {
    const [, indent, name, like, text] = LINE.exec(line) ?? [];
    if (name === undefined || text === undefined) continue;
    if (indent) {
      current?.fields.set(name, text);
    } else {
      current = { text, like, fields: new Map() };
      types.set(name, current);
    }
  }
  return types;
}

const groups = new Map<string, Map<string, TypeText>>();
const COMMON = parse(common);

function loadTypes(group: string): Map<string, TypeText> {
  let types = groups.get(group);
  if (!types) {
    types = parse(group === "meta" ? meta : (DESCRIPTIONS[group] ?? ""));
    groups.set(group, types);
  }
  return types;
}

/**
 * Returns the description of a type ("core/v1.PodSpec") or of one of its fields, or undefined if
 * there is none.
 */
export function describeType(full: string, field?: string): string | undefined {
  const types = loadTypes(full.slice(0, full.indexOf("/")));
  const bare = full.slice(full.lastIndexOf(".") + 1);
  const found = types.get(bare) ?? COMMON.get(bare);
  if (field === undefined) return found?.text ?? listText(bare, types);
  const like = found?.like === undefined ? undefined : types.get(found.like);
  return found?.fields.get(field) ?? like?.fields.get(field) ?? COMMON.get(field)?.text;
}

function listText(bare: string, types: Map<string, TypeText>): string | undefined {
  const item = bare.endsWith("List") ? bare.slice(0, -"List".length) : undefined;
  return item !== undefined && types.has(item) ? `A list of ${item} objects.` : undefined;
}
