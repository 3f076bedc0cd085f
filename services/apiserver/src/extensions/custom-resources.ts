import type { SyncedServerContext } from "../registry/context.ts";
import { cachedEvents } from "../storage/cached.ts";
import { startCrdFinalizer } from "./crd-finalizer.ts";
import { CRDS } from "./definition.ts";
import { startNaming } from "./naming.ts";
import { ServedKinds } from "./served-kinds.ts";

/**
 * Watches CustomResourceDefinitions until the signal aborts:
 *
 *   created ──► the naming controller accepts its names: Established ──► this process serves its kind
 *   deleted ──► the finalizer controller deletes its instances, then its finalizer ──► the kind is unregistered
 *  Every replica runs these controllers; their writes are idempotent. Call this after the caches have synced, so that Established CRDs are
 *  served when it returns.
 */
export function startCustomResources(ctx: SyncedServerContext, signal: AbortSignal): void {
  const kinds = new ServedKinds(ctx);
  // This bypasses the reconcilers' queues, because a client that reads "Established" may use the
  // kind in its next request.
  cachedEvents(ctx.store, CRDS).subscribe({
    add: (crd) => kinds.serve(crd),
    update: (crd) => kinds.serve(crd),
    delete: (crd) => kinds.remove(crd),
  });
  signal.addEventListener("abort", () => kinds.close(), { once: true });
  startNaming(ctx, signal);
  startCrdFinalizer(ctx, (name) => kinds.of(name), signal);
}
