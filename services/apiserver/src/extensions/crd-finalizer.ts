import { isNotFound, type ResourceDefinition } from "@flotilla/api";
import { sleep } from "@flotilla/base";
import { Reconciler, selfKey } from "@flotilla/controller";
import type { ServerContext } from "../registry/context.ts";
import { compareAndSwap } from "../registry/writes/compare-and-swap.ts";
import { deleteObject } from "../registry/writes/delete.ts";
import { cachedEvents, cachedObject } from "../storage/cached.ts";
import { getCache, keyPrefix } from "../storage/keys.ts";
import { storedBytes } from "../storage/views.ts";
import { CRDS, crdDefinition, writeStatus } from "./definition.ts";
import { withCondition } from "./status.ts";

const FINALIZER = "customresourcecleanup.apiextensions.k8s.io";
/** Concurrency: CRDs finalized in parallel, and instances deleted in parallel per CRD. */
const WORKERS = { definitions: 5, instances: 16 };
const RECHECK_MS = 200;
const MAX_RECHECK_MS = 5_000;
const SYSTEM = { name: "system:apiserver", groups: ["system:masters", "system:authenticated"] };

/**
 * Deletes the instances of a terminating CRD, then removes its finalizer
 * (apiextensions-apiserver/pkg/controller/finalizer).
 * @param findInstanceDefinition returns the CRD's kind, or undefined if the kind was never served
 */
export function startCrdFinalizer(
  ctx: ServerContext,
  findInstanceDefinition: (crd: string) => ResourceDefinition | undefined,
  signal: AbortSignal,
): void {
  const controller = new Reconciler(ctx, {
    name: "crd-cleanup",
    workers: WORKERS.definitions,
    reconcile: async (name) => {
      const crd = cachedObject(ctx.store, CRDS, "", name);
      const deletionTimestamp = crd?.metadata.deletionTimestamp;
      if (deletionTimestamp === undefined) return undefined;
      await setTerminatingCondition(ctx, name);
      const instances = findInstanceDefinition(name);
      if (instances && !(await isEmptied(ctx, instances, signal))) {
        // Instances with finalizers may linger, so the requeue delay grows with the time since the
        // deletion.
        const elapsedMs = ctx.clock.now() - Date.parse(deletionTimestamp);
        return { requeueAfterMs: Math.min(Math.max(elapsedMs / 4, RECHECK_MS), MAX_RECHECK_MS) };
      }
      await removeFinalizer(ctx, name).catch(ignoreNotFound);
      return undefined;
    },
  });
  controller.watch(cachedEvents(ctx.store, CRDS), selfKey);
  controller.start(signal);
}

/**
 * Returns whether no instances are left. It checks twice, since a replica that hasn't observed the
 * deletion yet may still create some.
 */
async function isEmptied(
  ctx: ServerContext,
  instances: ResourceDefinition,
  signal: AbortSignal,
): Promise<boolean> {
  if ((await deleteAll(ctx, instances)) > 0) return false;
  await sleep(ctx.clock, RECHECK_MS, signal);
  return (await deleteAll(ctx, instances)) === 0;
}

/**
 * Deletes all instances.
 * @returns how many there were
 */
async function deleteAll(ctx: ServerContext, def: ResourceDefinition): Promise<number> {
  await ctx.store.waitUntilFresh();
  const entries = [...getCache(ctx, def).scan(keyPrefix(def, ""))];
  const pending = entries
    .filter(({ object }) => object.metadata.deletionTimestamp === undefined)
    .values();
  const worker = async () => {
    for (const { namespace, name } of pending) {
      const call = { user: SYSTEM, warnings: [], annotations: {} };
      await deleteObject(ctx, call, def, def.namespaced ? namespace : "", name, {}).catch(
        ignoreNotFound,
      );
    }
  };
  await Promise.all(Array.from({ length: WORKERS.instances }, worker));
  return entries.length;
}

async function setTerminatingCondition(ctx: ServerContext, name: string): Promise<void> {
  const reason = "InstanceDeletionInProgress";
  const message = "CustomResource deletion is in progress";
  await writeStatus(ctx, name, ({ status }) => {
    const before = status?.conditions ?? [];
    if (
      before.some((condition) => condition.type === "Terminating" && condition.reason === reason)
    ) {
      return undefined;
    }
    const conditions = withCondition(
      before,
      { type: "Terminating", status: "True", reason, message },
      ctx.clock.now(),
    );
    return { ...status!, conditions };
  }).catch(ignoreNotFound);
}

/**
 * Removes this server's finalizer. If no other finalizers are left, the definition is removed from
 * etcd.
 */
function removeFinalizer(ctx: ServerContext, name: string): Promise<void> {
  const { store } = ctx;
  const crds = crdDefinition(ctx);
  return compareAndSwap(ctx, crds, "", name, async ({ key, revision, object }) => {
    const finalizers = (object.metadata.finalizers ?? []).filter(
      (finalizer) => finalizer !== FINALIZER,
    );
    const written =
      finalizers.length === 0
        ? await store.remove(key, revision)
        : await store.swap(
            key,
            revision,
            await storedBytes(crds, { ...object, metadata: { ...object.metadata, finalizers } }),
          );
    return written.ok ? { result: undefined } : { newer: written.current };
  });
}

function ignoreNotFound(error: unknown): void {
  if (!isNotFound(error)) throw error;
}
