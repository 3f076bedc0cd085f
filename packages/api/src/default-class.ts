import { nameColumn, type TableColumn } from "./define.ts";
import type { KubeObject, ObjectMeta } from "./types.ts";

/** Annotations that mark a class as its cluster's default. */
export const DEFAULT_INGRESS_CLASS = ["ingressclass.kubernetes.io/is-default-class"];
export const DEFAULT_STORAGE_CLASS = [
  "storageclass.kubernetes.io/is-default-class",
  "storageclass.beta.kubernetes.io/is-default-class",
];

const isDefault = ({ annotations }: ObjectMeta, keys: readonly string[]): boolean =>
  keys.some((key) => annotations?.[key] === "true");

/**
 * Returns the class that one of the annotations marks as default. If there are several, it is the
 * newest, or the first by name among equally new ones.
 */
export function newestDefault<T extends { metadata: ObjectMeta }>(
  classes: readonly T[],
  keys: readonly string[],
): T | undefined {
  const createdMs = ({ metadata }: T) => Date.parse(metadata.creationTimestamp ?? "") || 0;
  return classes
    .filter(({ metadata }) => isDefault(metadata, keys))
    .sort(
      (a, b) => createdMs(b) - createdMs(a) || (a.metadata.name! < b.metadata.name! ? -1 : 1),
    )[0];
}

/**
 * Returns a column with the names of classes. The default class appears as "standard (default)".
 */
export const classNameColumn = <T extends KubeObject>(keys: readonly string[]): TableColumn<T> => ({
  ...nameColumn<T>(),
  cell: ({ metadata }) => `${metadata.name ?? ""}${isDefault(metadata, keys) ? " (default)" : ""}`,
});
