// Reads published Kubernetes objects from directories of YAML and JSON files. They are the fuzzer's
// seed corpus.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import type { CreatedObject } from "../../../services/apiserver/src/integration/differential/cases.ts";

/** Larger files are generated ones, such as schemas. */
const MAX_FILE_BYTES = 200_000;

function* files(path: string): Generator<string> {
  if (statSync(path).isFile()) {
    yield path;
    return;
  }
  for (const entry of readdirSync(path, { withFileTypes: true }).sort((a, b) =>
    a.name < b.name ? -1 : 1,
  )) {
    const inner = join(path, entry.name);
    if (entry.isDirectory()) {
      yield* files(inner);
    } else if (entry.isFile() && /\.(ya?ml|json)$/.test(entry.name)) {
      yield inner;
    }
  }
}

function documents(file: string): unknown[] {
  if (statSync(file).size > MAX_FILE_BYTES) return [];
  try {
    const text = readFileSync(file, "utf8");
    if (file.endsWith(".json")) return [JSON.parse(text)];
    return parseAllDocuments(text).map((document) =>
      document.errors.length > 0 ? undefined : document.toJS(),
    );
  } catch {
    // Many published files are templates and not valid YAML.
    return [];
  }
}

const isObject = (value: unknown): value is CreatedObject =>
  typeof value === "object" &&
  value !== null &&
  typeof (value as CreatedObject).apiVersion === "string" &&
  typeof (value as CreatedObject).kind === "string";

/**
 * Returns the distinct objects in these files and directories. Lists are expanded into their items.
 */
export function publishedObjects(paths: readonly string[]): CreatedObject[] {
  const found = new Map<string, CreatedObject>();
  for (const file of paths.flatMap((path) => [...files(path)])) {
    for (const document of documents(file)) {
      const items = (document as { items?: unknown[] } | undefined)?.items;
      for (const object of Array.isArray(items) ? items : [document]) {
        if (isObject(object)) found.set(JSON.stringify(object), object);
      }
    }
  }
  return [...found.values()];
}
