import {
  getApiVersion,
  ignoreNotFound,
  isApiError,
  isConditionTrue,
  jsonEqual,
  type KubeObject,
  type ResourceType,
  replaceCondition,
} from "@flotilla/api";
import { objectKey, splitKey } from "@flotilla/client";
import { Reconciler, selfKey } from "@flotilla/controller";
import { Clusters, type ManifestStatus, type Work, Works } from "@flotilla/federation-api";
import type { FederationContext } from "../context.ts";
import { type AnyObject, rulesFor } from "../interpreter/index.ts";
import type { Member } from "../members/members.ts";
import {
  clusterOfWorks,
  TEMPLATE_GENERATION,
  WORK_FINALIZER,
  WORK_NAME,
  WORK_NAMESPACE,
} from "../names.ts";
import { CONFLICT_RESOLUTION } from "./manifest.ts";
import {
  belongsTo,
  isDeletedWithWork,
  isNamespace,
  releasePatch,
  withOrigin,
} from "./ownership.ts";

/** Retry interval for an unreachable cluster. Its recovery requeues the Work earlier. */
const RETRY_MS = 10_000;

/** Changes with an object's spec. Objects without a generation use their resourceVersion. */
const getSpecVersion = ({ metadata }: KubeObject): string =>
  `${metadata.uid} ${metadata.generation ?? metadata.resourceVersion}`;

/** Applies each Work's manifests to its cluster, and writes their status back to the Work. */
export function startExecutionController(context: FederationContext): Reconciler {
  const { informers, members } = context;
  const works = informers.informer(Works);
  const clusters = informers.informer(Clusters);
  const executor = new Executor(context);

  const controller = new Reconciler(context, {
    name: "execution-controller",
    workers: 8,
    reads: [works, clusters],
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const work = works.lister.get(name, namespace);
      const cluster = clusterOfWorks(namespace);
      if (!work || !cluster) return executor.forget(key);

      const isReady = isConditionTrue(clusters.lister.get(cluster)?.status?.conditions, "Ready");
      if (work.metadata.deletionTimestamp) {
        return executor.remove(work, members.get(cluster), {
          isReady,
          isTerminating: isTerminating(cluster),
        });
      }

      const member = members.get(cluster);
      if (!member) return undefined; // requeued when it connects
      try {
        const isApplied = await executor.apply(work, member, (key) => controller.queue.add(key));
        // The server may accept it later, for example once quota is available.
        return isApplied ? undefined : { requeueAfterMs: RETRY_MS };
      } catch (error) {
        if (isApiError(error, "ServiceUnavailable")) return { requeueAfterMs: RETRY_MS };
        throw error;
      }
    },
  });

  const isTerminating = (name: string): boolean =>
    clusters.lister.get(name)?.metadata.deletionTimestamp !== undefined ||
    !clusters.lister.get(name);
  controller.watch(works, selfKey);

  const listWorks = (cluster: string) =>
    works.lister
      .list()
      .filter(({ metadata }) => clusterOfWorks(metadata.namespace) === cluster)
      .map(({ metadata }) => objectKey(metadata));
  controller.watch(clusters, ({ metadata }) => listWorks(metadata.name), {
    changed: (cluster, old) =>
      !jsonEqual(cluster.status?.conditions, old.status?.conditions) ||
      cluster.metadata.deletionTimestamp !== old.metadata.deletionTimestamp,
  });
  members.onJoin(({ name }) => {
    for (const key of listWorks(name)) controller.queue.add(key);
  });

  return controller;
}

class Executor {
  private readonly context: FederationContext;
  /** The last apply, by Work key: the Work's generation and the resulting object's version. */
  private readonly applied = new Map<string, string>();
  /** The informers that already have an event handler that enqueues Works. */
  private readonly subscribed = new WeakSet<object>();

  constructor(context: FederationContext) {
    this.context = context;
  }

  forget(key: string): undefined {
    this.applied.delete(key);
  }

  /**
   * Applies the manifests of a Work to a member cluster. Returns false if the cluster rejected an
   * object.
   */
  async apply(work: Work, member: Member, enqueue: (key: string) => void): Promise<boolean> {
    const statuses: ManifestStatus[] = [];
    let failure: string | undefined;
    for (const [ordinal, manifest] of work.spec.workload.manifests.entries()) {
      const type = await member.kinds.find(manifest);
      if (!type) {
        failure = `the cluster has no ${manifest.kind} in ${manifest.apiVersion}`;
        continue;
      }
      const result = await this.applyOne(work, manifest, type, member, enqueue);
      if ("refused" in result) {
        failure = result.refused;
      } else {
        statuses.push(buildManifestStatus(ordinal, type, result.live));
      }
    }
    await this.writeStatus(work, statuses, failure);
    return failure === undefined;
  }

  private async applyOne(
    { metadata }: Work,
    manifest: KubeObject,
    type: ResourceType<KubeObject>,
    member: Member,
    enqueue: (key: string) => void,
  ): Promise<{ live: KubeObject } | { refused: string }> {
    const key = objectKey(metadata);
    const { name = "", namespace } = manifest.metadata;

    const informer = member.managed(type);
    if (!this.subscribed.has(informer)) {
      this.subscribed.add(informer);
      const onEvent = (object: KubeObject) => {
        const { [WORK_NAME]: work, [WORK_NAMESPACE]: workNamespace } =
          object.metadata.annotations ?? {};
        if (work && workNamespace) enqueue(`${workNamespace}/${work}`);
      };
      informer.subscribe({ add: onEvent, update: onEvent, delete: onEvent });
    }

    const cached = informer.lister.get(name, namespace);
    const appliedVersion = (live: KubeObject) =>
      `${metadata.uid} ${metadata.generation} ${getSpecVersion(live)}`;
    if (cached && this.applied.get(key) === appliedVersion(cached)) return { live: cached };

    const at = namespace ? { namespace } : {};
    const { client } = member.access;
    // The cache may be stale, and the cluster may have replaced the object with one of its own.
    const existing = await client.get(type, name, at).catch(ignoreNotFound);
    const isForeign = existing && !belongsTo(existing, key);
    // A namespace that the cluster has already is used as it is, and never adopted.
    if (isForeign && isNamespace(manifest)) return { live: existing };
    if (isForeign && manifest.metadata.annotations?.[CONFLICT_RESOLUTION] !== "overwrite") {
      return {
        refused: `${manifest.kind} ${objectKey(manifest.metadata)} exists in the cluster already; conflictResolution: Overwrite in the policy takes it over`,
      };
    }

    const body = {
      ...withOrigin(manifest, existing, key),
      apiVersion: getApiVersion(type),
      kind: type.kind,
    };
    try {
      // Unlike apply, create fails if another client has just created the namespace.
      const live =
        !existing && isNamespace(manifest)
          ? await client.create(type, body)
          : await client.patch(
              type,
              name,
              { type: "apply", body },
              { ...at, fieldManager: "federation", force: true },
            );
      this.applied.set(key, appliedVersion(live));
      return { live };
    } catch (error) {
      if (!isApiError(error) || error.status.reason === "ServiceUnavailable") throw error;
      return { refused: error.message };
    }
  }

  private async writeStatus(
    work: Work,
    manifestStatuses: ManifestStatus[],
    failure: string | undefined,
  ): Promise<void> {
    const applied = failure
      ? {
          type: "Applied",
          status: "False",
          reason: "AppliedFailed",
          message: `Failed to apply all manifests: ${failure}`,
        }
      : {
          type: "Applied",
          status: "True",
          reason: "AppliedSuccessful",
          message: "Manifest has been successfully applied",
        };
    const conditions = replaceCondition(work.status?.conditions, applied, this.context.clock.now());
    const status = { conditions, ...(manifestStatuses.length > 0 ? { manifestStatuses } : {}) };
    if (!jsonEqual(work.status, status)) {
      await this.context.client.updateStatus(Works, { ...work, status });
    }
  }

  /**
   * Deletes or releases the objects of a Work, and then removes its finalizer. If the cluster
   * leaves the federation and can't be reached, the objects stay there.
   */
  async remove(
    work: Work,
    member: Member | undefined,
    { isReady, isTerminating }: { isReady: boolean; isTerminating: boolean },
  ): Promise<{ requeueAfterMs: number } | undefined> {
    const { name = "", namespace = "", finalizers = [] } = work.metadata;
    if (!finalizers.includes(WORK_FINALIZER)) return undefined;
    if (isReady || !isTerminating) {
      if (!member) return { requeueAfterMs: RETRY_MS };
      try {
        for (const manifest of work.spec.workload.manifests) {
          await removeFrom(member, manifest, objectKey(work.metadata), isTerminating);
        }
      } catch (error) {
        if (isApiError(error, "ServiceUnavailable")) return { requeueAfterMs: RETRY_MS };
        throw error;
      }
    }
    const body = {
      metadata: {
        finalizers: finalizers.filter((one) => one !== WORK_FINALIZER),
        resourceVersion: work.metadata.resourceVersion,
      },
    };
    await this.context.client.patch(Works, name, { type: "merge", body }, { namespace });
    return this.forget(objectKey(work.metadata));
  }
}

/** Deletes or releases an object in a cluster, unless this Work doesn't own it. */
async function removeFrom(
  { access, kinds }: Member,
  manifest: KubeObject,
  work: string,
  isTerminating: boolean,
): Promise<void> {
  const type = await kinds.find(manifest);
  if (!type) return;
  const { name = "", namespace } = manifest.metadata;
  const at = namespace ? { namespace } : {};
  const live = await access.client.get(type, name, at).catch(ignoreNotFound);
  if (!live || !belongsTo(live, work)) return;
  if (isDeletedWithWork(manifest, live, isTerminating)) {
    const preconditions = { uid: live.metadata.uid };
    await access.client
      .delete(type, name, { ...at, preconditions, propagationPolicy: "Background" })
      .catch(ignoreNotFound);
  } else {
    await access.client
      .patch(type, name, { type: "merge", body: releasePatch(live) }, at)
      .catch(ignoreNotFound);
  }
}

function buildManifestStatus(
  ordinal: number,
  type: ResourceType<KubeObject>,
  live: AnyObject,
): ManifestStatus {
  const { name = "", namespace, generation, annotations } = live.metadata;
  const { group, version, kind, resource } = type;
  const object = { ...live, apiVersion: getApiVersion(type), kind };
  const template = Number(annotations?.[TEMPLATE_GENERATION] ?? 0);
  const { conditions: _, ...status } = live.status ?? {};

  return {
    identifier: {
      ordinal,
      group,
      version,
      kind,
      resource,
      ...(namespace ? { namespace } : {}),
      name,
    },
    ...(live.status
      ? {
          status: {
            ...status,
            ...(generation === undefined ? {} : { generation }),
            resourceTemplateGeneration: template,
          },
        }
      : {}),
    health: rulesFor(object).health?.(object) ?? "Healthy",
  };
}
