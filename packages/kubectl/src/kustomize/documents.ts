import { parseAllDocuments } from "yaml";
import { CommandError } from "../errors.ts";

/**
 * Parses a file's documents as YAML 1.2, as kustomize does. Unlike in the rest of kubectl, `n` is a
 * string and not false.
 */
export function readDocuments(text: string, source: string): unknown[] {
  return [parseAllDocuments(text, { version: "1.2", merge: true })].flat().flatMap((document) => {
    const [error] = document.errors;
    if (error)
      throw new CommandError(
        `accumulating resources: accumulating resources from '${source}': MalformedYAMLError: ${error.message.split("\n")[0]} in File: ${source}`,
      );
    const value = document.toJS({ maxAliasCount: 1000 }) as unknown;
    return value === null || value === undefined ? [] : [value];
  });
}
