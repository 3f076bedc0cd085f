import type { ResourceDefinition } from "./definition.ts";
import { CREATED_AT, type Table, type TableOptions } from "./table-types.ts";
import type { KubeObject } from "./types.ts";

/** Returns a meta.k8s.io Table with a row for each object, in the same order. */
export function toTable(
  def: ResourceDefinition,
  objects: readonly KubeObject[],
  options: TableOptions,
): Table {
  const apiVersion = `meta.k8s.io/${options.version ?? "v1"}`;
  const rows = objects.map((obj) => {
    const conditions = def.rowConditions?.(obj);
    return {
      cells: def.row(obj, options.nowMs),
      ...(conditions ? { conditions } : {}),
      object: rowObject(def, obj, options),
    };
  });
  return {
    kind: "Table",
    apiVersion,
    metadata: options.metadata ?? {},
    columnDefinitions: options.noHeaders ? null : [...def.columns],
    // Upstream writes null for kinds that define no columns.
    rows: rows.length > 0 || def.columns.every(({ name }) => name !== CREATED_AT) ? rows : null,
  };
}

function rowObject(
  def: ResourceDefinition,
  obj: KubeObject,
  { includeObject = "Metadata", version }: TableOptions,
): object | null {
  if (includeObject === "None") return null;
  return includeObject === "Object" ? obj : partialObject(def, obj, version);
}

/** Returns only the object's metadata, which is all that many controllers read. */
export function partialObject(
  { hiddenAnnotation }: ResourceDefinition,
  { metadata }: KubeObject,
  version = "v1",
): object {
  const partial = { kind: "PartialObjectMetadata", apiVersion: `meta.k8s.io/${version}` };
  if (hiddenAnnotation === undefined || metadata.annotations?.[hiddenAnnotation] === undefined) {
    return { ...partial, metadata };
  }
  const { annotations, ...rest } = metadata;
  const { [hiddenAnnotation]: _, ...others } = annotations;
  return {
    ...partial,
    metadata: { ...rest, ...(Object.keys(others).length > 0 ? { annotations: others } : {}) },
  };
}
