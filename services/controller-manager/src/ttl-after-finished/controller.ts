import { Jobs } from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { expiry_ms } from "./expiry.ts";

/** Deletes finished Jobs and their pods after ttlSecondsAfterFinished. */
export function startTtlAfterFinishedController(context: Needs<"client" | "informers", "concurrentSyncs">): void {
  const { client, clock, informers } = context;
  const jobs = informers.informer(Jobs);

  const controller = startReconciler(context, [jobs], {
    name: "ttlafterfinished",
    workers: context.config.concurrentSyncs.ttlAfterFinished,
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const cached = jobs.lister.get(name, namespace);
      const due_ms = cached && expiry_ms(cached);
      if (due_ms === undefined) return undefined;
      if (due_ms > clock.now()) return { requeueAfter_ms: due_ms - clock.now() };
      // The TTL may just have been extended, so the current object decides, and only that version is deleted.
      const fresh = await client.get(Jobs, name, { namespace });
      const { uid, resourceVersion } = fresh.metadata;
      const left_ms = (expiry_ms(fresh) ?? Number.POSITIVE_INFINITY) - clock.now();
      if (left_ms === Number.POSITIVE_INFINITY) return undefined;
      if (left_ms > 0) return { requeueAfter_ms: left_ms };
      await client.delete(Jobs, name, { namespace, propagationPolicy: "Foreground", preconditions: { uid, resourceVersion } });
      return undefined;
    },
  });

  controller.watch(jobs, (job) => (expiry_ms(job) === undefined ? undefined : selfKey(job)));
}
