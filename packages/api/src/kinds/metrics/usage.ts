import { column, defineResource, nameColumn, type TableColumn } from "../../define.ts";
import type { ResourceDefinition } from "../../definition.ts";
import type { ResourceList } from "../../quantity.ts";
import type { ResourceType } from "../../resource-type.ts";
import type { KubeObject } from "../../types.ts";

/**
 * Defines a kind of metrics.k8s.io/v1beta1. It shows recent usage, which is measured at each
 * request and never stored.
 */
export function defineUsage<T extends KubeObject & { window: string }>(
  type: ResourceType<T>,
  findUsage: (object: T) => ResourceList | undefined,
): ResourceDefinition<T> {
  const used = (name: string): TableColumn<T> =>
    column(name, (object) => findUsage(object)?.[name] ?? "");
  return defineResource(type, {
    // metrics-server has no singular name in its discovery documents.
    singular: "",
    verbs: ["get", "list"],
    table: [nameColumn(), used("cpu"), used("memory"), column("Window", (object) => object.window)],
  });
}
