import type { KubeObject } from "@flotilla/api";
import { eachPath, type FieldSet, hasPath, pathText } from "@flotilla/api/apply/field-set.ts";

export interface Writer {
  /** "kubectl-client-side-apply" */
  name: string;
  operation: string;
  atMs: number;
  /** "status" if it wrote through that subresource. */
  subresource: string | undefined;
  /** Leaf paths, such as ".spec.replicas". */
  fields: string[];
}

/** Returns an object's field managers, most recent first. */
export function listWriters({ metadata }: KubeObject): Writer[] {
  return (metadata.managedFields ?? [])
    .map(({ manager = "", operation = "", time = "", subresource, fieldsV1 }) => {
      const fields: string[] = [];
      eachPath(
        (fieldsV1 ?? {}) as FieldSet,
        (path, hasChildren) => !hasChildren && fields.push(pathText(path)),
      );
      return { name: manager, operation, atMs: Date.parse(time), subresource, fields };
    })
    .sort((a, b) => b.atMs - a.atMs);
}

/**
 * Returns the name of a manager that owns the field.
 * @param path in the form of FieldsV1, such as ["f:spec", "f:replicas"]
 */
export const ownerOfField = (
  { metadata }: KubeObject,
  path: readonly string[],
): string | undefined =>
  metadata.managedFields?.find(({ fieldsV1 }) => hasPath((fieldsV1 ?? {}) as FieldSet, path))
    ?.manager;
