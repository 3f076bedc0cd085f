import { getApiVersion, type KubeObject, type ResourceType } from "@flotilla/api";
import type { ServedKind } from "@flotilla/client/rest/discovery.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import type { ObjectKind } from "@flotilla/recording";

const formatTypeName = (type: ResourceType<unknown>): string =>
  `${getApiVersion(type)}/${type.resource}`;
/** Formats a resource as kubectl does, such as "deployments.apps". */
export const formatResource = ({ resource, group }: ResourceType<unknown>): string =>
  [resource, group].filter(Boolean).join(".");

/** Returns the listable kinds, each in its group's preferred version. */
export function listedKinds(served: readonly ServedKind[]): ObjectKind[] {
  const kinds = new Map<string, ObjectKind>();
  for (const type of served) {
    const { kind, group, namespaced, verbs } = type;
    if (kinds.has(formatResource(type)) || !verbs.includes("list") || !verbs.includes("get")) {
      continue;
    }
    kinds.set(formatResource(type), { type: formatTypeName(type), kind, group, namespaced });
  }
  return [...kinds.values()].sort((a, b) => (a.kind < b.kind ? -1 : 1));
}

/**
 * Parses "apps/v1/deployments".
 * @throws UsageError
 */
export function typeNamed(text: string): ResourceType<unknown> {
  const [resource, version, group = "", ...rest] = text.split("/").reverse();
  const isName = (segment: string) => /^[a-z0-9.-]+$/.test(segment);
  if (
    !resource ||
    !version ||
    rest.length > 0 ||
    ![resource, version, group || "core"].every(isName)
  ) {
    throw new UsageError(`type=${text}: write it as apps/v1/deployments`);
  }
  return { group, version, resource, kind: "", namespaced: true };
}

/**
 * Maps an object's apiVersion and kind to its resource.
 * @throws UsageError with kubectl's message if there is none
 */
export function resolveResourceType(
  { apiVersion, kind }: KubeObject,
  served: readonly ServedKind[],
): ResourceType<unknown> {
  const found = served.find(
    (type) =>
      type.kind === kind && getApiVersion(type) === apiVersion && type.verbs.includes("get"),
  );
  if (!found) throw new UsageError(`no matches for kind "${kind}" in version "${apiVersion}"`);
  return found;
}
