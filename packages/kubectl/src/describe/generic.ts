/**
 * The generic describer, for kinds such as custom resources. It prints all fields, with titles
 * derived from their names.
 */
import { isObject, type KubeObject } from "@flotilla/api";
import { goText } from "../print/go-text.ts";
import { head } from "./config.ts";
import { describer } from "./describer.ts";
import type { Description } from "./description.ts";

const SHOWN_ABOVE = [
  ".metadata.managedFields",
  ".metadata.name",
  ".metadata.namespace",
  ".metadata.labels",
  ".metadata.annotations",
];

export const generic = describer<KubeObject>({
  kind: "",
  describe(object, out) {
    head(out, object);
    members(out, 0, object, "");
  },
});

function members(out: Description, level: number, object: object, path: string): void {
  for (const [name, value] of Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1))) {
    const inner = `${path}.${name}`;
    if (SHOWN_ABOVE.includes(inner)) continue;
    const title = `${formatTitle(name)}:`;
    if (isObject(value)) {
      out.line(level, title);
      members(out, level + 1, value, inner);
    } else if (Array.isArray(value)) {
      out.line(level, title);
      for (const item of value) {
        if (isObject(item)) {
          members(out, level + 1, item, inner);
        } else {
          out.line(level + 1, goText(item));
        }
      }
    } else {
      out.line(level, title, goText(value));
    }
  }
}

const ACRONYMS = ["API", "URL", "UID", "GUID"];

/**
 * Turns a field name into a title: "apiVersion" becomes "API Version", and "podIPs" becomes "Pod
 * IPs".
 */
export function formatTitle(name: string): string {
  if (/[^\p{L}-]/u.test(name)) return name;
  const words: string[] = [];
  for (const word of name.match(/\p{Lu}+(?!\p{Ll})|\p{Lu}?\p{Ll}+|[^\p{L}]+/gu) ?? []) {
    const last = words.at(-1);
    // The last letter of an acronym in the plural ("IPs") belongs to it.
    if (last !== undefined && /^\p{Lu}{2,}$/u.test(last) && /^\p{Lu}/u.test(word)) {
      words[words.length - 1] = last + word;
    } else {
      words.push(word);
    }
  }
  return words
    .map((word) => {
      if (ACRONYMS.includes(word.toUpperCase())) return word.toUpperCase();
      return word === word.toLowerCase() ? word.charAt(0).toUpperCase() + word.slice(1) : word;
    })
    .join(" ");
}
