/**
 * Builds ResourceDefinitions. Options that a kind's file leaves out get the value that most kinds
 * have.
 */

import type {
  ResourceDefinition,
  ScaleView,
  StorageView,
  Strategy,
  SubresourceDefinition,
  Verb,
} from "./definition.ts";
import { WRITABLE_METADATA } from "./definition.ts";
import { formatAge } from "./duration.ts";
import { getSchemaName, type ResourceType } from "./resource-type.ts";
import { type Cell, type Column, CREATED_AT, type RowCondition } from "./table-types.ts";
import type { KubeObject } from "./types.ts";

/** A column together with the cell it shows. */
export interface TableColumn<T> extends Column {
  cell(obj: T, nowMs: number): Cell;
}

/**
 * Everything about a kind except its names. Options that are left out have the value that most
 * kinds have.
 */
export interface ResourceOptions<T extends KubeObject> {
  singular?: string;
  shortNames?: string[];
  categories?: string[];
  verbs?: readonly Verb[];
  storage?: StorageView;
  subresources?: SubresourceDefinition<T>[];
  scale?: ScaleView<T>;
  deprecation?: string;
  hiddenAnnotation?: string;
  withoutHidden?(obj: T): T;
  table?: TableColumn<T>[];
  rowConditions?(obj: T): RowCondition[] | undefined;
  defaults?(obj: T): void;
  strategy?: Strategy<T>;
  selectableFields?: Record<string, (obj: T) => string>;
  unsupportedFieldMessage?(label: string): string;
}

export const ALL_VERBS: readonly Verb[] = [
  "create",
  "delete",
  "deletecollection",
  "get",
  "list",
  "patch",
  "update",
  "watch",
];
export const STATUS_VERBS: readonly Verb[] = ["get", "patch", "update"];

export function defineResource<T extends KubeObject>(
  type: ResourceType<T>,
  options: ResourceOptions<T> = {},
): ResourceDefinition<T> {
  const { group, version, resource, kind, namespaced } = type;
  const storage =
    options.storage ?? (type.stored === false ? undefined : { group, resource, version });
  const table = options.table ?? [nameColumn<T>(), createdColumn<T>()];

  return {
    group,
    version,
    resource,
    kind,
    namespaced,
    singular: options.singular ?? kind.toLowerCase(),
    listKind: `${kind}List`,
    schema: getSchemaName(type),
    shortNames: options.shortNames ?? [],
    categories: options.categories ?? [],
    verbs: options.verbs ?? (storage ? ALL_VERBS : ["create"]),
    storage,
    subresources: options.subresources ?? [],
    ...(options.scale ? { scale: options.scale } : {}),
    ...(options.hiddenAnnotation ? { hiddenAnnotation: options.hiddenAnnotation } : {}),
    ...(options.withoutHidden ? { withoutHidden: options.withoutHidden } : {}),
    ...(options.deprecation ? { deprecation: options.deprecation } : {}),
    columns: table.map(({ cell: _, ...column }) => column),
    row: (obj, nowMs) => table.map((column) => column.cell(obj, nowMs)),
    ...(options.rowConditions ? { rowConditions: options.rowConditions } : {}),
    defaults: options.defaults ?? (() => {}),
    strategy: options.strategy ?? {},
    selectableFields: options.selectableFields ?? {},
    ...(options.unsupportedFieldMessage
      ? { unsupportedFieldMessage: options.unsupportedFieldMessage }
      : {}),
  };
}

export const statusSubresource = <T>(
  kind: string,
  strategy: SubresourceDefinition<T>["strategy"] = {},
): SubresourceDefinition<T> => ({
  name: "status",
  kind,
  verbs: STATUS_VERBS,
  style: "status",
  strategy,
});

/**
 * Works like `statusSubresource`, for kinds whose labels, annotations, finalizers and owners can't
 * be changed through the status.
 */
export const statusOnlySubresource: typeof statusSubresource = (kind, strategy) => ({
  ...statusSubresource(kind, strategy),
  fixedMetadata: WRITABLE_METADATA,
});

export const scaleSubresource = <T>(): SubresourceDefinition<T> => ({
  name: "scale",
  kind: "Scale",
  group: "autoscaling",
  version: "v1",
  verbs: STATUS_VERBS,
  style: "scale",
});

interface ColumnOptions {
  type?: Column["type"];
  format?: string;
  description?: string;
}

export function column<T>(
  name: string,
  cell: TableColumn<T>["cell"],
  options: ColumnOptions = {},
): TableColumn<T> {
  const { type = "string", format = "", description = "" } = options;
  return { name, type, format, description, priority: 0, cell };
}

/** Returns a column that is only shown with -o wide. */
export function wideColumn<T>(
  name: string,
  cell: TableColumn<T>["cell"],
  options: ColumnOptions = {},
): TableColumn<T> {
  return { ...column(name, cell, options), priority: 1 };
}

const NAME_TEXT = "Name must be unique within a namespace.";
export const CREATED_TEXT = "CreationTimestamp is the server time when this object was created.";

export const nameColumn = <T extends KubeObject>(): TableColumn<T> =>
  column("Name", (obj: T) => obj.metadata.name ?? "", { format: "name", description: NAME_TEXT });

export const ageColumn = <T extends KubeObject>(): TableColumn<T> =>
  column("Age", (obj: T, nowMs) => formatAge(obj.metadata.creationTimestamp, nowMs), {
    description: CREATED_TEXT,
  });

/**
 * Returns the column with the full creation time, which upstream shows for kinds that define no
 * columns.
 */
export const createdColumn = <T extends KubeObject>(): TableColumn<T> =>
  column(CREATED_AT, (obj: T) => obj.metadata.creationTimestamp ?? "<unknown>", {
    type: "date",
    description: CREATED_TEXT,
  });
