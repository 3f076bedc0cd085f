import {
  isNamespaceTerminating,
  isNotFound,
  type KubeObject,
  type OwnerReference,
  type Pod,
  Pods,
  type PodTemplateSpec,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient, EventRecorder, Informer } from "@flotilla/client";
import { ControllerExpectations, MAX_BATCH, slowStart } from "@flotilla/controller";
import { observePods, showsDeletion } from "./pod-expectations.ts";

/** Creates a pod from its template, with a reference to its controller. */
export function podFromTemplate(
  template: PodTemplateSpec,
  owner: KubeObject["metadata"],
  ref: OwnerReference,
): Pod {
  const { labels, annotations, finalizers } = template.metadata ?? {};
  return {
    metadata: {
      generateName: `${owner.name}-`,
      namespace: owner.namespace,
      ...(labels ? { labels } : {}),
      ...(annotations ? { annotations } : {}),
      ...(finalizers ? { finalizers } : {}),
      ownerReferences: [ref],
    },
    spec: template.spec,
  } as Pod;
}

type Owner = { metadata: object };

/**
 * Creates and deletes the pods of one controller, and records events on their owners with
 * upstream's text. It remembers which of these changes the cache doesn't show yet. The key of an
 * owner is that in the controller's queue.
 */
export class PodControl {
  private readonly client: ApiClient;
  private readonly recorder: EventRecorder;
  private readonly pods: Informer<Pod>;
  private readonly expectations: ControllerExpectations;

  /**
   * Starts observing `pods`, to track which creations and deletions the cache shows.
   * @param type the kind of the owners
   */
  constructor(
    { client, clock, recorder }: { client: ApiClient; clock: Clock; recorder: EventRecorder },
    type: ResourceType<unknown>,
    pods: Informer<Pod>,
  ) {
    this.client = client;
    this.recorder = recorder;
    this.pods = pods;
    this.expectations = new ControllerExpectations(clock);
    observePods(pods, type, this.expectations);
  }

  /**
   * Returns whether the expectations are satisfied: the cache shows all pods that were created and
   * deleted. If not, these steps must not be repeated. Call this before listing the pods. Otherwise
   * a new pod may reach the cache in between, and the result is true for a list that lacks it.
   */
  isCurrent(key: string): boolean {
    return this.expectations.satisfied(key);
  }

  /**
   * Forgets an owner's expectations. Must be called when the owner is gone. A new one with the same
   * name must not wait for the old one's pods.
   */
  forget(key: string): void {
    this.expectations.forget(key);
  }

  /** Creates pods in growing batches, until one of them fails. */
  async create(
    key: string,
    owner: Owner,
    count: number,
    buildPod: (index: number) => Pod,
  ): Promise<{ created: number; error?: unknown }> {
    this.expectations.expectCreations(key, count);
    let attempted = 0;
    const { done, error } = await slowStart(count, async (index) => {
      attempted++;
      try {
        await this.createOne(owner, buildPod(index));
      } catch (error) {
        this.expectations.creationObserved(key);
        // The namespace is being deleted together with the owner, so this is not an error.
        if (!isNamespaceTerminating(error)) throw error;
      }
    });
    for (let skipped = attempted; skipped < count; skipped++) {
      this.expectations.creationObserved(key);
    }
    return { created: done, error };
  }

  /**
   * Deletes pods in parallel. A pod that no longer exists counts as deleted.
   * @param prepare called for each pod before its deletion
   */
  async remove(
    key: string,
    owner: Owner,
    victims: Stored<Pod>[],
    prepare: (pod: Stored<Pod>) => Promise<void> = async () => {},
  ): Promise<{ deleted: Pod[]; error?: unknown }> {
    const ids = victims.map((pod) => pod.metadata.uid);
    this.expectations.expectDeletions(key, ids);
    const { done, error } = await forEachPod(victims, async (pod) => {
      try {
        await prepare(pod);
        await this.removeOne(owner, pod);
        if (showsDeletion(this.pods, pod)) {
          this.expectations.deletionObserved(key, pod.metadata.uid);
        }
      } catch (error) {
        this.expectations.deletionObserved(key, pod.metadata.uid);
        throw error;
      }
    });
    return { deleted: done, error };
  }

  private async createOne(owner: Owner, pod: Pod): Promise<void> {
    try {
      const createdObject = await this.client.create(Pods, pod);
      this.recorder.event(
        owner,
        "Normal",
        "SuccessfulCreate",
        `Created pod: ${createdObject.metadata.name}`,
      );
    } catch (error) {
      this.recorder.event(
        owner,
        "Warning",
        "FailedCreate",
        `Error creating: ${(error as Error).message}`,
      );
      throw error;
    }
  }

  private async removeOne(owner: Owner, pod: Stored<Pod>): Promise<void> {
    const { name, namespace, uid } = pod.metadata;
    try {
      await this.client.delete(Pods, name, { namespace, preconditions: { uid } });
      this.recorder.event(owner, "Normal", "SuccessfulDelete", `Deleted pod: ${name}`);
    } catch (error) {
      if (!isNotFound(error)) {
        this.recorder.event(
          owner,
          "Warning",
          "FailedDelete",
          `Error deleting: ${(error as Error).message}`,
        );
      }
      throw error;
    }
  }
}

/** Calls `fn` for all pods in parallel. A pod that no longer exists counts as done. */
export async function forEachPod(
  pods: Stored<Pod>[],
  fn: (pod: Stored<Pod>) => Promise<void>,
): Promise<{ done: Stored<Pod>[]; error?: unknown }> {
  const results: PromiseSettledResult<void>[] = [];
  for (let at = 0; at < pods.length; at += MAX_BATCH) {
    const batch = pods.slice(at, at + MAX_BATCH).map((pod) =>
      fn(pod).catch((error) => {
        if (!isNotFound(error)) throw error;
      }),
    );
    results.push(...(await Promise.allSettled(batch)));
  }
  const error = results.find((result) => result.status === "rejected")?.reason;
  return { done: pods.filter((_, at) => results[at]?.status === "fulfilled"), error };
}
