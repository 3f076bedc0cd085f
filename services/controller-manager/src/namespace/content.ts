import { isApiError, type KubeObject, Pods, type ResourceType, type Stored } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { ALL_TYPES } from "../shared/resource-types.ts";
import { tolerateNotFound } from "../shared/tolerate-errors.ts";
import type { Remaining } from "./plan.ts";

export interface DeletionResult {
  /** What is left of each resource. */
  remaining: Remaining[];
  failures: string[];
}

/**
 * Deletes everything in a namespace. Pods are deleted first, since the objects that they use must
 * exist longer than they do (KEP-5080, ordered namespace deletion).
 * @param added kinds that aren't built in
 */
export async function deleteAllContent(
  client: ApiClient,
  namespace: string,
  added: ResourceType<KubeObject>[],
): Promise<DeletionResult> {
  const failures: string[] = [];
  const podsLeft = await deleteAllOfType(client, Pods, namespace, failures);
  if (podsLeft.count > 0 || failures.length > 0) return { remaining: [podsLeft], failures };
  const others = [...ALL_TYPES, ...added].filter((type) => type.namespaced && type !== Pods);
  const remaining = await Promise.all(
    others.map((type) => deleteAllOfType(client, type, namespace, failures)),
  );
  return { remaining, failures };
}

async function deleteAllOfType(
  client: ApiClient,
  type: ResourceType,
  namespace: string,
  failures: string[],
): Promise<Remaining> {
  const resource = `${type.resource}.${type.group}`;
  try {
    const before = await client.list(type, { namespace });
    if (before.items.length === 0) return { resource, count: 0, finalizers: [] };
    await deleteAll(client, type, namespace, before.items);
    const { items } = await client.list(type, { namespace });
    return {
      resource,
      count: items.length,
      finalizers: items.flatMap((o: KubeObject) => o.metadata.finalizers ?? []),
    };
  } catch (error) {
    // The server doesn't have this kind, so there are no objects of it.
    if (isApiError(error, "NotFound", "MethodNotAllowed")) {
      return { resource, count: 0, finalizers: [] };
    }
    failures.push(`${resource}: ${(error as Error).message}`);
    return { resource, count: 0, finalizers: [] };
  }
}

/**
 * Deletes all objects of a resource. If an extension server can't delete collections, the objects
 * are deleted one by one.
 */
async function deleteAll(
  client: ApiClient,
  type: ResourceType,
  namespace: string,
  items: Stored[],
): Promise<void> {
  const options = { namespace, propagationPolicy: "Background" } as const;
  try {
    await client.deleteCollection(type, options);
  } catch (error) {
    if (!type.extension || !isApiError(error, "MethodNotAllowed")) throw error;
    for (const { metadata } of items) {
      await tolerateNotFound(client.delete(type, metadata.name, options));
    }
  }
}
