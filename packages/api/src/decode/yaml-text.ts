/** Parses YAML bodies as Kubernetes does, and detects duplicate keys. */
import { firstMessages } from "../limits.ts";
import { DecodeError } from "../schema/conform.ts";
import { apiError } from "../status.ts";
import { duplicateMembers, parseJson } from "./json.ts";
import { yamlEvents } from "./yaml-events.ts";
import { YamlTree } from "./yaml-tree.ts";

export interface YamlText {
  tree: unknown;
  /**
   * One line per duplicate key, as upstream's parser reports it:
   * `line 9: key "foo" already set in map`. The last value wins.
   */
  duplicates: string[];
}

/**
 * Parses a YAML or JSON text into a tree.
 * @param strict whether to look for duplicates
 * @throws ApiError BadRequest, or RequestEntityTooLarge if it exceeds a limit of `../limits.ts`
 */
export function readYaml(text: string, strict: boolean): YamlText {
  const json = readAsJson(text);
  if (json !== undefined && !(strict && duplicateMembers(text).length > 0)) {
    return { tree: json, duplicates: [] };
  }
  try {
    return readMaps(text, strict);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw apiError("BadRequest", `error parsing YAML: ${error.message}`);
  }
}

function readMaps(text: string, strict: boolean): YamlText {
  const parsed = yamlEvents(text);
  const builder = new YamlTree(parsed);
  const tree = builder.document();
  return {
    tree,
    duplicates: strict ? firstMessages(duplicateMessages(parsed.source, builder.duplicates)) : [],
  };
}

/**
 * Parses a text as a JSON object, or returns undefined if it isn't one. JSON is also YAML, but the
 * JSON parser is several times faster, and Go clients send applied configurations as JSON.
 */
function readAsJson(text: string): unknown {
  if (!text.startsWith("{")) return undefined;
  try {
    return parseJson(text);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

function* duplicateMessages(source: string, duplicates: YamlTree["duplicates"]): Generator<string> {
  let line = 1;
  let at = 0;
  // A duplicate is found after those inside its value, so the position can go back.
  for (const { key, position } of duplicates) {
    for (; at < position; at++) if (source.charCodeAt(at) === 0x0a) line++;
    for (; at > Math.max(position, 0); at--) if (source.charCodeAt(at - 1) === 0x0a) line--;
    yield `line ${line}: key ${typeof key === "string" ? JSON.stringify(key) : String(key)} already set in map`;
  }
}

/** Returns upstream's error message for duplicate keys. */
export const duplicateKeysError = (duplicates: readonly string[]): string =>
  `yaml: unmarshal errors:\n${duplicates.map((line) => `  ${line}`).join("\n")}`;
