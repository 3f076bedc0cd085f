import { ignoreNotFound, type KubeObject, type OwnerReference, type Stored } from "@flotilla/api";
import type { Logger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { releasePatch, semanticEqual } from "@flotilla/controller";
import { ALL_TYPES } from "../shared/resource-types.ts";
import { tolerateNotFound, tolerateNotFoundOrConflict } from "../shared/tolerate-errors.ts";
import { type Item, toGraphItem } from "./graph.ts";
import type { CollectorAction } from "./plan.ts";

const BUILT_IN = new Set(ALL_TYPES);

interface Deps {
  client: ApiClient;
  log: Logger;
}

/**
 * Executes an action from `planItem`. The controller itself enqueues the dependents of "collect".
 */
export async function executeAction(
  { client, log }: Deps,
  item: Item,
  action: Exclude<CollectorAction, { kind: "collect" }>,
): Promise<void> {
  const { type, name, namespace, uid } = item;

  switch (action.kind) {
    case "none":
      return;
    case "delete":
      return remove({ client, log }, item, action.policy);
    case "removeOwners":
      if (!(await getIfUnchanged(client, item))) return;
      for (const owner of action.uids) {
        await tolerateNotFoundOrConflict(release(client, item, owner));
      }
      return;
    case "unblockOwners": {
      log.info("ownership cycle detected, unblocking this object's owner references", {
        kind: type.kind,
        name,
        namespace,
      });
      const unblocked = writeOwners(client, item, (ref) =>
        action.uids.includes(ref.uid) ? { ...ref, blockOwnerDeletion: false } : ref,
      );
      return tolerateNotFoundOrConflict(unblocked);
    }
    case "orphanDependents":
      // The owner must stay until all of them are released, because they would be deleted after it.
      // So a conflict is an error here.
      for (const dependent of action.dependents) {
        await tolerateNotFound(release(client, dependent, uid));
      }
      return tolerateNotFoundOrConflict(removeFinalizer(client, item, "orphan"));
    case "removeFinalizer":
      return tolerateNotFoundOrConflict(removeFinalizer(client, item, action.finalizer));
  }
}

/**
 * Deletes an object whose owners are gone. We may learn of an owner's deletion before we learn that
 * this object was released from it. Or a user may be deleting the object with another policy. So we
 * read the current object. The precondition makes the deletion fail with a conflict if the object
 * changes meanwhile; the change then arrives as an event and leads to another check.
 */
async function remove(
  { client, log }: Deps,
  item: Item,
  propagationPolicy: "Foreground" | "Background" | "Orphan",
): Promise<void> {
  const live = await getIfUnchanged(client, item);
  if (!live) return;
  const { type, name, namespace, uid } = item;
  log.debug("collecting", { kind: type.kind, name, namespace, policy: propagationPolicy });
  const preconditions = { uid, resourceVersion: live.metadata.resourceVersion };
  await tolerateNotFoundOrConflict(
    client.delete(type, name, { namespace, propagationPolicy, preconditions }),
  );
}

/**
 * Returns the object's current state from the server, or undefined if it is gone or another object
 * has its name.
 */
async function fetchLiveObject(
  client: ApiClient,
  { type, name, namespace, uid }: Item,
): Promise<Stored | undefined> {
  const live = await client.get(type, name, { namespace }).catch(ignoreNotFound);
  return live?.metadata.uid === uid ? live : undefined;
}

/**
 * Returns the live object if it still matches the item in the graph. If its owners or finalizers
 * have changed, or its deletion has begun, a watch event will soon requeue it.
 */
async function getIfUnchanged(client: ApiClient, item: Item): Promise<KubeObject | undefined> {
  const live = await fetchLiveObject(client, item);
  return live && semanticEqual(toGraphItem(item.type, live), item) ? live : undefined;
}

/**
 * Removes the reference to one owner. Custom resources and some extension servers don't support
 * strategic merge patches, so all their references are written.
 */
async function release(client: ApiClient, item: Item, owner: string): Promise<void> {
  const { type, name, namespace, uid } = item;
  if (!BUILT_IN.has(type)) {
    return writeOwners(client, item, (ref) => (ref.uid === owner ? undefined : ref));
  }
  await client.patch(
    type,
    name,
    { type: "strategic", body: releasePatch({ metadata: { uid } }, owner) },
    { namespace },
  );
}

/** Replaces each owner reference by the result of `change`. Undefined removes the reference. */
async function writeOwners(
  client: ApiClient,
  item: Item,
  change: (ref: OwnerReference) => OwnerReference | undefined,
): Promise<void> {
  const live = await fetchLiveObject(client, item);
  if (!live) return;
  const ownerReferences = (live.metadata.ownerReferences ?? [])
    .map((ref) => change(ref))
    .filter((ref) => ref !== undefined);
  await patch(client, item, live, { ownerReferences });
}

async function removeFinalizer(client: ApiClient, item: Item, finalizer: string): Promise<void> {
  const live = await fetchLiveObject(client, item);
  if (!live?.metadata.finalizers?.includes(finalizer)) return;
  await patch(client, item, live, {
    finalizers: live.metadata.finalizers.filter((f) => f !== finalizer),
  });
}

/**
 * Patches an object's metadata.
 * @throws ApiError Conflict if the object is no longer as in `live`
 */
async function patch(
  client: ApiClient,
  { type, name, namespace }: Item,
  live: KubeObject,
  metadata: object,
): Promise<void> {
  const body = { metadata: { resourceVersion: live.metadata.resourceVersion, ...metadata } };
  await client.patch(type, name, { type: "merge", body }, { namespace });
}
