import type { KubeObject } from "@flotilla/api";
import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import { parseAllDocuments, stringify } from "yaml";

/**
 * Parses one or more objects, flattening Lists.
 * @throws UsageError with the line of a syntax error
 */
export function readYaml(text: string): KubeObject[] {
  const documents = parseAllDocuments(text, KUBERNETES_YAML);
  const objects: KubeObject[] = [];
  for (const document of documents) {
    const [syntaxError] = document.errors;
    if (syntaxError) throw new UsageError(syntaxError.message.split("\n")[0]!.replace(/:$/, ""));
    const found = document.toJS({ maxAliasCount: 1000 }) as
      | (KubeObject & { items?: KubeObject[] })
      | null;
    if (found === null) continue;
    if (typeof found !== "object" || !found.apiVersion || !found.kind) {
      throw new UsageError("each document needs apiVersion and kind");
    }
    objects.push(...(found.kind === "List" && Array.isArray(found.items) ? found.items : [found]));
  }
  if (objects.length === 0) throw new UsageError("there is no object in this text");
  return objects;
}

/** Serializes an object with its identifying fields first. */
export function writeYaml({ apiVersion, kind, metadata, ...rest }: KubeObject): string {
  const { name, namespace, ...others } = metadata;
  const head = { apiVersion, kind, metadata: { name, ...(namespace && { namespace }), ...others } };
  return stringify({ ...head, ...rest }, { version: "1.1", schema: "yaml-1.1", lineWidth: 0 });
}
