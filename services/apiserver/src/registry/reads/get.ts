import type { ResourceDefinition } from "@flotilla/api";
import type { Call } from "../../request/call.ts";
import { notFound } from "../../request/errors.ts";
import { entryReply, type Reply } from "../../request/reply.ts";
import type { Entry } from "../../storage/entry.ts";
import { getCache, getStorageKey, storageName } from "../../storage/keys.ts";
import { toServedEntry } from "../../storage/views.ts";
import type { ServerContext } from "../context.ts";
import { parseRevision } from "./revision.ts";

export async function get(ctx: ServerContext, call: Call, def: ResourceDefinition): Promise<Reply> {
  const entry = await getEntry(
    ctx,
    def,
    call.info.namespace,
    call.info.name,
    call.query.get("resourceVersion"),
  );
  return entryReply(200, def, entry);
}

/**
 * Returns the latest version of an object, from etcd. With a resourceVersion, returns that version or any
 * later one, and "0" means any version that is cached.
 * @throws ApiError NotFound
 */
export async function getEntry(
  ctx: ServerContext,
  def: ResourceDefinition,
  namespace: string,
  name: string,
  resourceVersion?: string | null,
): Promise<Entry> {
  const revision = parseRevision(resourceVersion);
  const key = getStorageKey(def, namespace, name);
  const isCached = revision !== undefined && ctx.store.isReady(storageName(def));
  if (isCached && revision > 0) await ctx.store.waitForRevision(revision);

  const entry = isCached ? getCache(ctx, def).get(key) : await ctx.store.read(key);
  if (!entry) throw notFound(def, name);
  return toServedEntry(def, entry);
}
