import type { LoadedKernel } from "../registry/kernel.ts";
import { cachedEvents } from "../storage/cached.ts";
import { startCrdFinalizer } from "./crd-finalizer.ts";
import { CRDS } from "./definition.ts";
import { startNaming } from "./naming.ts";
import { ServedKinds } from "./served-kinds.ts";

/**
 * Follows the CustomResourceDefinitions in the store until the signal aborts:
 *
 *   created ──► naming accepts its names: Established ──► this process serves its kind
 *   deleted ──► the cleaner deletes its instances, then removes its finalizer ──► the kind is withdrawn
 *
 * Every replica does all of this. If one has written a change, the others see it and do nothing. Call this after the store has
 * been read, so that definitions that are already Established are served when it returns.
 */
export function startCustomResources(kernel: LoadedKernel, signal: AbortSignal): void {
  const kinds = new ServedKinds(kernel);
  // This bypasses the reconcilers' queues, because a client that reads "Established" may use the kind in its next request.
  cachedEvents(kernel.store, CRDS).subscribe({
    add: (crd) => kinds.serve(crd),
    update: (crd) => kinds.serve(crd),
    delete: (crd) => kinds.remove(crd),
  });
  signal.addEventListener("abort", () => kinds.close(), { once: true });
  startNaming(kernel, signal);
  startCrdFinalizer(kernel, (name) => kinds.of(name), signal);
}
