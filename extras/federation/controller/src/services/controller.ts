import {
  CustomResourceDefinitions,
  type EndpointSlice,
  EndpointSlices,
  ignoreNotFound,
  isAlreadyExists,
  isApiError,
  isConditionTrue,
  jsonEqual,
  type KubeObject,
  type ResourceType,
  Services,
  type Stored,
} from "@flotilla/api";
import { type ApiClient, type Informer, objectKey, splitKey } from "@flotilla/client";
import { type KeysOf, Reconciler, type Result, selfKey } from "@flotilla/controller";
import {
  Clusters,
  type ServiceExport,
  ServiceExports,
  type ServiceImport,
  ServiceImports,
} from "@flotilla/federation-api";
import type { FederationContext } from "../context.ts";
import type { Member } from "../members/members.ts";
import {
  covers,
  derivedName,
  derivedService,
  IMPORTED_NAME,
  isImported,
  planService,
  type ServicePlan,
  type ServiceSource,
  serviceImport,
} from "./plan.ts";

const RETRY_MS = 5_000;
const OF_SERVICE = "kubernetes.io/service-name";
const getServiceKey = ({ metadata }: EndpointSlice): string =>
  `${metadata.namespace}/${metadata.labels?.[OF_SERVICE] ?? ""}`;
const byService = { service: (slice: EndpointSlice) => [getServiceKey(slice)] };

/** Returns a member's informers for Multi-Cluster Services. */
const getInformers = ({ informers }: Member) => ({
  exports: informers.informer(ServiceExports),
  imports: informers.informer(ServiceImports),
  services: informers.informer(Services),
  slices: informers.informer(EndpointSlices, { indexers: byService }),
});

/**
 * Makes the Services that clusters export reachable from all clusters, as Multi-Cluster Services
 * (KEP-1645) describe it.
 */
export function startServiceExportController(context: FederationContext): Reconciler {
  const { clock, informers, members } = context;
  const clusters = informers.informer(Clusters);
  const isReady = (name: string) =>
    isConditionTrue(clusters.lister.get(name)?.status?.conditions, "Ready");
  /** The members whose caches have synced. */
  const prepared = new WeakSet<Member>();
  const isActive = (name: string) =>
    clusters.lister.get(name)?.metadata.deletionTimestamp === undefined;
  const current = () =>
    members.all().filter((member) => prepared.has(member) && isActive(member.name));
  const isUnsynced = (name: string) =>
    clusters.lister.get(name) &&
    isActive(name) &&
    !current().some((member) => member.name === name);
  /**
   * Returns the clusters that a Service's imports list as exporters and whose caches haven't
   * synced, such as after a restart.
   */
  const unsyncedExporters = (name: string, namespace: string) =>
    current()
      .flatMap(
        (member) =>
          getInformers(member).imports.lister.get(name, namespace)?.status?.clusters ?? [],
      )
      .map(({ cluster }) => cluster)
      .filter(isUnsynced);
  const allKeys = () =>
    current().flatMap((member) => [
      ...keysIn(getInformers(member).exports),
      ...keysIn(getInformers(member).imports),
    ]);

  const controller = new Reconciler(context, {
    name: "service-export-controller",
    workers: 4,
    reads: [clusters],
    reconcile: async (key): Promise<Result> => {
      const member = members.get(key);
      if (member) {
        await prepare(context, member);
        prepared.add(member);
        watchMember(member, controller);
        for (const key of allKeys()) controller.queue.add(key);
        return undefined;
      }

      const { name, namespace = "" } = splitKey(key);
      if (!namespace) return undefined;
      // Without one of its exporters, the plan would delete imports. The Service is requeued when
      // that cluster syncs, fails or leaves.
      const unsynced = unsyncedExporters(name, namespace);
      if (unsynced.some(isReady)) return undefined;

      const plan = planService(
        name,
        namespace,
        listSources(current(), name, namespace, isReady),
        clock.now(),
      );
      const outcomes = await Promise.all(
        current()
          .filter(({ name }) => isReady(name))
          .map((member) => syncMember(context, member, name, namespace, plan, unsynced.length > 0)),
      );
      return outcomes.includes("retry") ? { requeueAfterMs: RETRY_MS } : undefined;
    },
  });
  members.onJoin(({ name }) => controller.queue.add(name));
  controller.watch(clusters, allKeys, {
    changed: (cluster, old) =>
      isConditionTrue(cluster.status?.conditions, "Ready") !==
        isConditionTrue(old.status?.conditions, "Ready") ||
      cluster.metadata.deletionTimestamp !== old.metadata.deletionTimestamp,
  });
  return controller;
}

const keysIn = (informer: Informer<ServiceExport> | Informer<ServiceImport>): string[] =>
  informer.lister.list().map(({ metadata }) => objectKey(metadata));

/**
 * Installs the Multi-Cluster Services CRDs in a cluster if they are missing, and waits for its
 * caches to sync.
 */
async function prepare({ client }: FederationContext, member: Member): Promise<void> {
  for (const { group, resource } of [ServiceExports, ServiceImports]) {
    const { metadata, spec } = await client.get(CustomResourceDefinitions, `${resource}.${group}`);
    const definition = {
      metadata: { name: metadata.name, annotations: metadata.annotations ?? {} },
      spec,
    };
    await member.access.client
      .create(CustomResourceDefinitions, definition as typeof definition & KubeObject)
      .catch((error) => {
        if (!isAlreadyExists(error)) throw error;
      });
  }
  await member.waitForCacheSync(Object.values(getInformers(member)));
}

/**
 * Enqueues a Service's key when the exported Service, its endpoints or the imported objects change.
 */
function watchMember(member: Member, { queue }: Reconciler): void {
  const { exports, imports, services, slices } = getInformers(member);
  const watch = <T extends KubeObject>(informer: Informer<T>, listKeys: KeysOf<T>) => {
    const onEvent = (object: Stored<T>) => {
      for (const key of [listKeys(object) ?? []].flat() as string[]) queue.add(key);
    };
    informer.subscribe({ add: onEvent, update: onEvent, delete: onEvent });
  };
  const exported = (key: string) =>
    exports.lister.get(splitKey(key).name, splitKey(key).namespace) ? key : undefined;
  const importedKey = ({ metadata }: Stored) =>
    metadata.labels?.[IMPORTED_NAME] &&
    objectKey({ name: metadata.labels[IMPORTED_NAME], namespace: metadata.namespace });
  watch(exports, selfKey);
  watch(imports, selfKey);
  watch(services, (service) => importedKey(service) || exported(objectKey(service.metadata)));
  watch(slices, (slice) => importedKey(slice) || exported(getServiceKey(slice)));
}

/** Deletes what a cluster that leaves has imported from others. */
export async function removeImports({ access }: Member): Promise<void> {
  for (const type of [ServiceImports, Services, EndpointSlices] as ResourceType<KubeObject>[]) {
    const { items } = await access.client.list(type, { labelSelector: IMPORTED_NAME });
    for (const object of items) await deleteImported(access.client, type, object);
  }
}

/** Deletes an object if the federation has written it. */
async function deleteImported(
  client: ApiClient,
  type: ResourceType<unknown>,
  object: Stored | undefined,
): Promise<void> {
  if (!object || !isImported(object) || object.metadata.deletionTimestamp) return;
  const { name, namespace, uid } = object.metadata;
  await client.delete(type, name, { namespace, preconditions: { uid } }).catch(ignoreNotFound);
}

function listSources(
  members: readonly Member[],
  name: string,
  namespace: string,
  isReady: (cluster: string) => boolean,
): ServiceSource[] {
  const sources: ServiceSource[] = [];
  for (const member of members) {
    const { exports, services, slices } = getInformers(member);
    const exported = exports.lister.get(name, namespace);
    if (!exported || exported.metadata.deletionTimestamp) continue;
    const service = services.lister.get(name, namespace);
    const serviceSlices = slices.lister.byIndex("service", `${namespace}/${name}`);
    sources.push({
      cluster: member.name,
      isReady: isReady(member.name),
      export: exported,
      service,
      slices: serviceSlices,
    });
  }
  return sources;
}

/**
 * Applies the plan to one cluster. Returns "retry" if that isn't possible yet.
 * @param keepsImport whether a cluster that is down may still export the Service. Its endpoints are
 *   then removed, but its cluster IP is kept
 */
async function syncMember(
  { log }: FederationContext,
  member: Member,
  name: string,
  namespace: string,
  { conditions, imported }: ServicePlan,
  keepsImport: boolean,
): Promise<"done" | "retry"> {
  const { exports, imports, services, slices } = getInformers(member);
  const { client } = member.access;

  const put = async <T extends KubeObject>(informer: Informer<T>, desired: T): Promise<T> => {
    const live = informer.lister.get(desired.metadata.name!, namespace);
    if (live && covers(live, desired)) return live;
    const { type } = informer;
    const body = {
      ...desired,
      apiVersion: type.group ? `${type.group}/${type.version}` : type.version,
      kind: type.kind,
    };
    return client.patch(
      type,
      desired.metadata.name!,
      { type: "apply", body },
      { namespace, fieldManager: "federation", force: true },
    );
  };

  try {
    const exported = exports.lister.get(name, namespace);
    const status = { conditions: conditions.get(member.name) ?? [] };
    if (exported && conditions.has(member.name) && !jsonEqual(exported.status, status)) {
      await client.updateStatus(ServiceExports, { ...exported, status });
    }

    const existingSlices = slices.lister.byIndex("service", `${namespace}/${derivedName(name)}`);
    const kept = new Set(imported?.slices.map(({ metadata }) => metadata.name));
    for (const slice of existingSlices) {
      if (!kept.has(slice.metadata.name)) await deleteImported(client, EndpointSlices, slice);
    }

    if (!imported) {
      if (keepsImport) return "done";
      await deleteImported(client, ServiceImports, imports.lister.get(name, namespace));
      await deleteImported(client, Services, services.lister.get(derivedName(name), namespace));
      return "done";
    }

    const existing = [
      services.lister.get(derivedName(name), namespace),
      imports.lister.get(name, namespace),
      ...imported.slices.map(({ metadata }) => slices.lister.get(metadata.name!, namespace)),
    ];
    const foreign = existing.find((object) => object && !isImported(object));
    if (foreign) {
      log.warn("a Service is not imported, because the cluster has its own object with that name", {
        cluster: member.name,
        service: `${namespace}/${name}`,
        object: foreign.metadata.name,
      });
      return "retry";
    }

    const derived = await put(
      // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
      services as Informer<any>,
      derivedService(name, namespace, imported.ports),
    );
    // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
    for (const slice of imported.slices) await put(slices as Informer<any>, slice);
    const applied = await put(imports, serviceImport(name, namespace, imported.ports, derived));
    const members = { clusters: imported.clusters.map((cluster) => ({ cluster })) };
    if (!jsonEqual(applied.status, members)) {
      await client.updateStatus(ServiceImports, { ...applied, status: members });
    }
    return "done";
  } catch (error) {
    // The namespace may not have been propagated yet, and an unreachable cluster is synced when it
    // recovers.
    if (isApiError(error, "ServiceUnavailable", "NotFound", "Conflict")) return "retry";
    throw error;
  }
}
