/** The YAML or JSON documents in a file. */
import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import { parseYaml, requireShallow } from "@flotilla/api/yaml-file.ts";
import { errorMessage, readJson } from "@flotilla/base";
import { CommandError } from "../errors.ts";

export const splitDocuments = (text: string): string[] =>
  text.split(/^---(?:[ \t].*)?$/m).filter((document) => /^[^#\n]*\S/m.test(document));

/**
 * Parses a JSON or YAML document. The limits of request bodies don't apply here: a file may hold a
 * List with any number of objects.
 */
function readDocument(text: string): unknown {
  if (text.startsWith("{")) {
    try {
      return requireShallow(readJson(text));
    } catch (error) {
      // It may still be YAML.
      if (!(error instanceof SyntaxError)) throw error;
    }
  }
  return parseYaml(text, { ...KUBERNETES_YAML, uniqueKeys: false });
}

export function parse(document: string, source: string): unknown {
  try {
    return readDocument(document);
  } catch (error) {
    const reason = `yaml: ${errorMessage(error).split("\n")[0]}`;
    throw new CommandError(`error parsing ${source}: error converting YAML to JSON: ${reason}`, 1, {
      cause: error,
    });
  }
}
