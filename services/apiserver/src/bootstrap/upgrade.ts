import {
  decodeBody,
  isApiError,
  jsonEqual,
  jsonText,
  type KubeObject,
  type ResourceDefinition,
} from "@flotilla/api";
import { KUBERNETES_MAJOR, KUBERNETES_MINOR } from "@flotilla/base";
import type { ServerContext, SyncedServerContext } from "../registry/context.ts";
import { modifyStored } from "../registry/modify-stored.ts";
import { getCache, keyPrefix } from "../storage/keys.ts";

/** Key under which etcd keeps the Kubernetes version to which all objects have been upgraded. */
const KEY = "/flotilla/objects-version";
const VERSION = `${KUBERNETES_MAJOR}.${KUBERNETES_MINOR}`;

/**
 * Upgrades objects that an older version of this server has stored: adds fields that are always
 * present now, and new defaults. Reads return the stored bytes, so clients would otherwise see the
 * old form until an object is changed. Runs once for each version.
 */
export async function upgradeStored(ctx: SyncedServerContext): Promise<void> {
  const marker = await ctx.store.read(KEY);
  if (marker?.object["version"] === VERSION) return;

  for (const definition of ctx.definitions.all()) {
    // A kind can have several versions, but only the one that is stored is upgraded. Custom
    // resources depend on their definitions, so they are skipped.
    if (!definition.storage || definition.storage.toStored || definition.custom) continue;
    await logApiErrors(ctx, definition, async () => {
      for (const { object, lease } of [
        ...getCache(ctx, definition).scan(keyPrefix(definition, "")),
      ]) {
        const { namespace = "", name = "" } = object.metadata;
        const change = (current: KubeObject) => upgraded(definition, current);
        // Objects with a lease are skipped, since etcd deletes them soon.
        if (lease === "0") {
          await logApiErrors(ctx, definition, () =>
            modifyStored(ctx, definition, namespace, name, change),
          );
        }
      }
    });
  }

  await ctx.store.swap(
    KEY,
    marker?.revision ?? 0,
    Buffer.from(JSON.stringify({ metadata: {}, version: VERSION })),
  );
}

/**
 * Logs API errors instead of throwing. An unreadable or just-deleted object must not block the
 * upgrade of others, or server startup.
 */
async function logApiErrors(
  { log }: ServerContext,
  { resource }: ResourceDefinition,
  fn: () => Promise<unknown>,
): Promise<void> {
  try {
    await fn();
  } catch (error) {
    if (!isApiError(error)) throw error;
    log.warn("stored objects keep the form of an older version", {
      resource,
      error: error.message,
    });
  }
}

/** Returns the upgraded object, or undefined if there is nothing to change. */
function upgraded(definition: ResourceDefinition, stored: KubeObject): KubeObject | undefined {
  const { object } = decodeBody(definition, Buffer.from(jsonText(stored)));
  definition.defaults(object);
  return jsonEqual(object, stored) ? undefined : object;
}
