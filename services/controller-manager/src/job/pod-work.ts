import { isPodActive, type Job, type Pod, Pods, type Stored } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { MutationCache } from "@flotilla/controller";
import { forEachPod, type PodControl } from "../shared/pod-control.ts";
import { isTracked, TRACKING_FINALIZER } from "./pods.ts";
import { buildJobPod } from "./template.ts";
import type { JobView } from "./view.ts";

/**
 * Creates, deletes and releases the pods of Jobs, and remembers the last written state of each pod.
 */
export class JobPodControl {
  private readonly client: ApiClient;
  private readonly control: PodControl;
  private readonly mutationCache: MutationCache<Pod>;

  constructor(client: ApiClient, control: PodControl, mutationCache: MutationCache<Pod>) {
    this.client = client;
    this.control = control;
    this.mutationCache = mutationCache;
  }

  /**
   * Returns the latest known state of the pods.
   * @param current whether the cache shows all pods that were created and deleted before
   */
  async latest(pods: Stored<Pod>[], current: boolean): Promise<Stored<Pod>[]> {
    // If a pod was released for its deletion but then not deleted, it gets its finalizer back, so
    // that it counts again.
    const untracked = current
      ? this.mutationCache.current(pods).filter((pod) => isPodActive(pod) && !isTracked(pod))
      : [];
    const { error } = await forEachPod(
      untracked,
      async (pod) => void (await this.patch(pod, { finalizers: [TRACKING_FINALIZER] })),
    );
    if (error) throw error;
    return this.mutationCache.current(pods);
  }

  /**
   * Creates one pod for each entry of `indexes`, which is a completion index, or undefined if the
   * Job is not indexed.
   */
  create(
    key: string,
    view: JobView,
    indexes: (number | undefined)[],
  ): Promise<{ created: number; error?: unknown }> {
    return this.control.create(key, view.job, indexes.length, (at) =>
      buildJobPod(view, indexes[at]),
    );
  }

  /**
   * Deletes pods. With "forgotten" they are surplus and lose their finalizer first, so that their
   * termination doesn't count as a failure.
   */
  remove(
    key: string,
    job: Job,
    victims: Stored<Pod>[],
    end: "counted" | "forgotten",
  ): Promise<{ deleted: Pod[]; error?: unknown }> {
    return this.control.remove(
      key,
      job,
      victims,
      end === "forgotten" ? (pod) => this.untrack(pod) : undefined,
    );
  }

  /** Removes the tracking finalizer from pods that have been counted or must not be counted. */
  async release(pods: Stored<Pod>[]): Promise<{ released: Stored<Pod>[]; error?: unknown }> {
    const { done, error } = await forEachPod(pods, (pod) => this.untrack(pod));
    return { released: done, error };
  }

  private async untrack(pod: Stored<Pod>): Promise<void> {
    if (isTracked(pod)) {
      await this.patch(pod, { "$deleteFromPrimitiveList/finalizers": [TRACKING_FINALIZER] });
    }
  }

  private async patch(
    { metadata: { name, namespace } }: Stored<Pod>,
    metadata: object,
  ): Promise<Pod> {
    const written = await this.client.patch(
      Pods,
      name,
      { type: "strategic", body: { metadata } },
      { namespace },
    );
    this.mutationCache.mutation(written);
    return written;
  }
}
