/**
 * Checks the fieldPath of a validation rule (KEP-2876), such as `.spec['a.b'].key`, which must name
 * a field in the schema.
 */
import { getMember, type Structural } from "./structural.ts";

const STEP = /\.([^.[\]]+)|\['((?:[^'\\]|\\[abfnrtv'\\])*)'\]/y;
const ESCAPES: Record<string, string> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};

/**
 * Returns the path as messages print it (`.spec.a.b[key]`), or undefined if the schema has no such
 * field.
 */
export function ruleFieldPath(schema: Structural, path: string): string | undefined {
  let at: Structural | undefined = schema;
  let formatted = "";
  for (STEP.lastIndex = 0; STEP.lastIndex < path.length;) {
    const step = STEP.exec(path);
    const name =
      step?.[1] ?? step?.[2]?.replace(/\\(.)/g, (_, letter: string) => ESCAPES[letter] ?? letter);
    if (name === undefined || !at) return undefined;
    const isMap: boolean = at.properties.size === 0 && at.additional !== undefined;
    const next: Structural | undefined = getMember(at, name);
    if (!next && !isMap) return undefined;
    formatted += isMap ? `[${name}]` : `.${name}`;
    at = next;
  }
  return formatted === "" ? undefined : formatted;
}
