import {
  getControllerRef,
  ignoreNotFound,
  isOfType,
  type Job,
  Jobs,
  type Pod,
  type Stored,
} from "@flotilla/api";
import { type Informer, objectKey, splitKey } from "@flotilla/client";
import { type Needs, startReconciler } from "../context.ts";
import { listOwned } from "../shared/indexes.ts";
import { isFinished, isManagedElsewhere } from "./conditions.ts";
import type { JobPodControl } from "./pod-work.ts";
import { isTracked } from "./pods.ts";

/**
 * Removes the tracking finalizer from pods whose Job is finished or deleted or no longer owns them.
 * Without this, such pods could never be deleted.
 */
export function startOrphanRelease(
  context: Needs<"client", "concurrentSyncs">,
  jobs: Informer<Job>,
  pods: Informer<Pod>,
  work: Pick<JobPodControl, "release">,
): void {
  const { client } = context;
  const controller = startReconciler(context, [jobs, pods], {
    name: "job_orphan_pod",
    workers: context.config.concurrentSyncs.job,
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const pod = pods.lister.get(name, namespace);
      if (!pod || !isTracked(pod) || (await hasJob(pod))) return;
      const { error } = await work.release([pod]);
      if (error) throw error;
    },
  });

  async function hasJob(pod: Pod): Promise<boolean> {
    const owner = getControllerRef(pod);
    if (!owner) return false;
    if (!isOfType(owner, Jobs)) return true;
    const { namespace } = pod.metadata;
    // A Job that is not in the cache is read from the API server, since the cache may be stale. A
    // pod released too early would never be counted.
    const job =
      jobs.lister.get(owner.name, namespace) ??
      (await client.get(Jobs, owner.name, { namespace }).catch(ignoreNotFound));
    return (
      job !== undefined &&
      job.metadata.uid === owner.uid &&
      (isManagedElsewhere(job) || !isFinished(job))
    );
  }

  const orphan = (pod: Pod) => {
    if (!isTracked(pod)) return undefined;
    const owner = getControllerRef(pod);
    const job = owner && jobs.lister.get(owner.name, pod.metadata.namespace);
    return !job || job.metadata.uid !== owner.uid || isFinished(job)
      ? objectKey(pod.metadata)
      : undefined;
  };
  controller.watch(pods, orphan);
  const listOrphans = (job: Stored<Job>) =>
    listOwned(pods.lister, job.metadata)
      .map((pod) => orphan(pod))
      .filter((key) => key !== undefined);
  controller.watch(jobs, listOrphans, { on: ["update", "delete"], changed: isFinished });
}
