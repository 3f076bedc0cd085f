import { Jobs } from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { expiryMs } from "./expiry.ts";

/** Deletes finished Jobs and their pods after ttlSecondsAfterFinished. */
export function startTtlAfterFinishedController(
  context: Needs<"client" | "informers", "concurrentSyncs">,
): void {
  const { client, clock, informers } = context;
  const jobs = informers.informer(Jobs);

  const controller = startReconciler(context, [jobs], {
    name: "ttlafterfinished",
    workers: context.config.concurrentSyncs.ttlAfterFinished,
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const cached = jobs.lister.get(name, namespace);
      const dueMs = cached && expiryMs(cached);
      if (dueMs === undefined) return undefined;
      if (dueMs > clock.now()) return { requeueAfterMs: dueMs - clock.now() };
      // The TTL may just have been extended, so the current object decides, and only that version
      // is deleted.
      const fresh = await client.get(Jobs, name, { namespace });
      const { uid, resourceVersion } = fresh.metadata;
      const leftMs = (expiryMs(fresh) ?? Number.POSITIVE_INFINITY) - clock.now();
      if (leftMs === Number.POSITIVE_INFINITY) return undefined;
      if (leftMs > 0) return { requeueAfterMs: leftMs };
      await client.delete(Jobs, name, {
        namespace,
        propagationPolicy: "Foreground",
        preconditions: { uid, resourceVersion },
      });
      return undefined;
    },
  });

  controller.watch(jobs, (job) => (expiryMs(job) === undefined ? undefined : selfKey(job)));
}
