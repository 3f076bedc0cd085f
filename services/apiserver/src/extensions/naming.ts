import type { CustomResourceDefinition } from "@flotilla/api";
import { Reconciler } from "@flotilla/controller";
import type { ServerContext } from "../registry/context.ts";
import { cachedEvents, cachedObject, cachedObjects } from "../storage/cached.ts";
import { CRDS, writeStatus } from "./definition.ts";
import { areNamesAccepted, isTerminating, nextStatus } from "./status.ts";

/**
 * Accepts the names of new CustomResourceDefinitions, which makes them Established
 * (apiextensions-apiserver's naming controller).
 */
export function startNaming(ctx: ServerContext, signal: AbortSignal): void {
  const { store, clock } = ctx;
  const others = (crd: CustomResourceDefinition) =>
    cachedObjects(store, CRDS).filter(
      ({ spec, metadata }) => spec.group === crd.spec.group && metadata.name !== crd.metadata.name,
    );
  const next = (crd: CustomResourceDefinition) =>
    isTerminating(crd) ? undefined : nextStatus(crd, others(crd), clock.now());

  const controller = new Reconciler(ctx, {
    name: "crd-naming",
    reconcile: async (name) => {
      const crd = cachedObject(store, CRDS, "", name);
      if (!crd || !next(crd)) return;
      await writeStatus(ctx, name, next);
      // Sync the cache, so that the next CRD is checked against the names that were just accepted.
      await store.waitUntilFresh();
    },
  });
  // If a CRD releases names, others in its group may get them, so those with rejected names are
  // requeued.
  controller.watch(cachedEvents(store, CRDS), (crd) => [
    crd.metadata.name,
    ...others(crd)
      .filter((other) => !areNamesAccepted(other))
      .map(({ metadata }) => metadata.name),
  ]);
  controller.start(signal);
}
