import { getApiVersion, type KubeObject, type ResourceType } from "@flotilla/api";
import * as handles from "@flotilla/api/kinds/types.ts";

const HANDLES = Object.values(handles) as ResourceType<KubeObject>[];

/**
 * All built-in resources with stored objects, which must be garbage collected and deleted with
 * their namespace. New kinds are included automatically.
 */
export const ALL_TYPES = HANDLES.filter(({ stored }) => stored !== false);

/**
 * Finds the built-in resource that stores the objects of this kind. Some kinds have several
 * versions, which show the same objects.
 */
export function findResourceType(
  apiVersion: string,
  kind: string,
): ResourceType<KubeObject> | undefined {
  const named = HANDLES.find((type) => type.kind === kind && getApiVersion(type) === apiVersion);
  return named?.stored === false
    ? ALL_TYPES.find((type) => type.group === named.group && type.kind === kind)
    : named;
}
