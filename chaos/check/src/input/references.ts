// Finds what an application needs besides its own objects: images, and cluster-scoped objects.
import {
  ClusterRoles,
  CustomResourceDefinitions,
  ignoreNotFound,
  isObject,
  type KubeObject,
  PriorityClasses,
  type ResourceType,
} from "@flotilla/api";
import { findServedKind, formatApiVersion } from "@flotilla/chaos-runner";
import type { ApiClient } from "@flotilla/client";
import type { ServedKind } from "@flotilla/client/rest/discovery.ts";
import { toManifest } from "./namespace.ts";

/** Returns the values of all fields with this name, at any depth. */
function findValues(value: unknown, field: string): unknown[] {
  if (Array.isArray(value)) return value.flatMap((item) => findValues(item, field));
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    key === field ? [each] : findValues(each, field),
  );
}

function findNames(value: unknown, field: string): string[] {
  const names = findValues(value, field).filter((each) => typeof each === "string");
  return [...new Set(names)].filter((name) => /^\w[\w./:@-]*$/.test(name));
}

/** Returns the images that the objects name, including custom resources and image volumes. */
export const listImages = (objects: readonly KubeObject[]): string[] => [
  ...findNames(objects, "image"),
  ...findNames(objects, "imageName"),
  ...findNames(findValues(objects, "image"), "reference"),
];

/**
 * Reads the PriorityClasses, ClusterRoles and CRDs that the objects refer to but don't
 * include. Those that the cluster lacks are omitted.
 */
export async function readPrerequisites(
  api: ApiClient,
  kinds: readonly ServedKind[],
  objects: readonly KubeObject[],
): Promise<KubeObject[]> {
  const roleRefs = findValues(objects, "roleRef").filter(
    (ref) => isObject(ref) && ref["kind"] === "ClusterRole",
  );
  const definitions = objects
    .map((object) => findServedKind(kinds, object))
    .filter((kind) => kind !== undefined)
    .filter(({ group }) => group.includes("."))
    .map(({ resource, group }) => `${resource}.${group}`);
  const references = new Map<ResourceType<unknown>, string[]>([
    [CustomResourceDefinitions, [...new Set(definitions)]],
    [ClusterRoles, findNames(roleRefs, "name")],
    [PriorityClasses, findNames(objects, "priorityClassName")],
  ]);

  const prerequisites: KubeObject[] = [];
  for (const [type, names] of references) {
    for (const name of names) {
      if (objects.some(({ kind, metadata }) => kind === type.kind && metadata?.name === name)) {
        continue;
      }
      const found = await api.get(type as ResourceType<KubeObject>, name).catch(ignoreNotFound);
      if (found) {
        prerequisites.push(
          toManifest({ ...found, apiVersion: formatApiVersion(type), kind: type.kind }),
        );
      }
    }
  }
  return prerequisites;
}
