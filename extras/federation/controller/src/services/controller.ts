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
import { type KeysOf, ownKey, Reconciler, type Result } from "@flotilla/controller";
import { Clusters, type ServiceExport, ServiceExports, type ServiceImport, ServiceImports } from "@flotilla/federation-api";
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
const byService = { service: ({ metadata }: EndpointSlice) => [`${metadata.namespace}/${metadata.labels?.[OF_SERVICE] ?? ""}`] };

/** What a member has for Services of several clusters. */
const cachesOf = ({ informers }: Member) => ({
  exports: informers.informer(ServiceExports),
  imports: informers.informer(ServiceImports),
  services: informers.informer(Services),
  slices: informers.informer(EndpointSlices, { indexers: byService }),
});

/** Makes the Services that clusters export reachable from all clusters, as Multi-Cluster Services (KEP-1645) describe it. */
export function startServiceExportController(context: FederationContext): Reconciler {
  const { clock, informers, members } = context;
  const clusters = informers.informer(Clusters);
  const isReady = (name: string) => isConditionTrue(clusters.lister.get(name)?.status?.conditions, "Ready");
  /** The members whose caches are filled. */
  const prepared = new WeakSet<Member>();
  const isStaying = (name: string) => clusters.lister.get(name)?.metadata.deletionTimestamp === undefined;
  const current = () => members.all().filter((member) => prepared.has(member) && isStaying(member.name));
  const isUnread = (name: string) => clusters.lister.get(name) && isStaying(name) && !current().some((member) => member.name === name);
  /** Returns the clusters that have exported a Service, as its imports say, and whose caches aren't filled, such as after a restart. */
  const unreadExporters = (name: string, namespace: string) =>
    current()
      .flatMap((member) => cachesOf(member).imports.lister.get(name, namespace)?.status?.clusters ?? [])
      .map(({ cluster }) => cluster)
      .filter(isUnread);
  const allKeys = () => current().flatMap((member) => [...keysIn(cachesOf(member).exports), ...keysIn(cachesOf(member).imports)]);

  const controller = new Reconciler(context, {
    name: "service-export-controller",
    workers: 4,
    reads: [clusters],
    reconcile: async (key): Promise<Result> => {
      const member = members.get(key);
      if (member) {
        await prepare(context, member);
        prepared.add(member);
        follow(member, controller);
        for (const key of allKeys()) controller.queue.add(key);
        return undefined;
      }
      const { name, namespace = "" } = splitKey(key);
      if (!namespace) return undefined;
      // Without one of its exporters, the plan would remove imports. The Service is queued again when that cluster is read, fails or leaves.
      const unread = unreadExporters(name, namespace);
      if (unread.some(isReady)) return undefined;
      const plan = planService(name, namespace, sourcesOf(current(), name, namespace, isReady), clock.now());
      const outcomes = await Promise.all(
        current()
          .filter(({ name }) => isReady(name))
          .map((member) => bring(context, member, name, namespace, plan, unread.length > 0)),
      );
      return outcomes.includes("again") ? { requeueAfter_ms: RETRY_MS } : undefined;
    },
  });
  members.onJoin(({ name }) => controller.queue.add(name));
  controller.watch(clusters, allKeys, {
    changed: (cluster, old) =>
      isConditionTrue(cluster.status?.conditions, "Ready") !== isConditionTrue(old.status?.conditions, "Ready") ||
      cluster.metadata.deletionTimestamp !== old.metadata.deletionTimestamp,
  });
  return controller;
}

const keysIn = (informer: Informer<ServiceExport> | Informer<ServiceImport>): string[] =>
  informer.lister.list().map(({ metadata }) => objectKey(metadata));

/** Installs the kinds of Multi-Cluster Services in a cluster that doesn't have them, and fills the caches. */
async function prepare({ client }: FederationContext, member: Member): Promise<void> {
  for (const { group, resource } of [ServiceExports, ServiceImports]) {
    const { metadata, spec } = await client.get(CustomResourceDefinitions, `${resource}.${group}`);
    const definition = { metadata: { name: metadata.name, annotations: metadata.annotations ?? {} }, spec };
    await member.access.client.create(CustomResourceDefinitions, definition as typeof definition & KubeObject).catch((error) => {
      if (!isAlreadyExists(error)) throw error;
    });
  }
  await member.filled(Object.values(cachesOf(member)));
}

/** Each change of an exported Service, of its endpoints, or of what was imported leads to the Service's name. */
function follow(member: Member, { queue }: Reconciler): void {
  const { exports, imports, services, slices } = cachesOf(member);
  const watch = <T extends KubeObject>(informer: Informer<T>, keysOf: KeysOf<T>) => {
    const tell = (object: Stored<T>) => {
      for (const key of [keysOf(object) ?? []].flat() as string[]) queue.add(key);
    };
    informer.subscribe({ add: tell, update: tell, delete: tell });
  };
  const exported = (key: string) => (exports.lister.get(splitKey(key).name, splitKey(key).namespace) ? key : undefined);
  const importedKey = ({ metadata }: Stored) =>
    metadata.labels?.[IMPORTED_NAME] && objectKey({ name: metadata.labels[IMPORTED_NAME], namespace: metadata.namespace! });
  watch(exports, ownKey);
  watch(imports, ownKey);
  watch(services, (service) => importedKey(service) || exported(objectKey(service.metadata)));
  watch(slices, (slice) => importedKey(slice) || exported(byService.service(slice)[0]!));
}

/** Deletes what a cluster that leaves has imported from others. */
export async function removeImports({ access }: Member): Promise<void> {
  for (const type of [ServiceImports, Services, EndpointSlices] as ResourceType<KubeObject>[]) {
    const { items } = await access.client.list(type, { labelSelector: IMPORTED_NAME });
    for (const object of items) await deleteImported(access.client, type, object);
  }
}

/** Deletes an object if the federation has written it. */
async function deleteImported(client: ApiClient, type: ResourceType<unknown>, object: Stored | undefined): Promise<void> {
  if (!object || !isImported(object) || object.metadata.deletionTimestamp) return;
  const { name, namespace, uid } = object.metadata;
  await client.delete(type, name, { namespace: namespace!, preconditions: { uid } }).catch(ignoreNotFound);
}

function sourcesOf(members: readonly Member[], name: string, namespace: string, isReady: (cluster: string) => boolean): ServiceSource[] {
  return members.flatMap((member) => {
    const { exports, services, slices } = cachesOf(member);
    const exported = exports.lister.get(name, namespace);
    if (!exported || exported.metadata.deletionTimestamp) return [];
    const service = services.lister.get(name, namespace);
    const own = slices.lister.byIndex("service", `${namespace}/${name}`);
    return [{ cluster: member.name, isReady: isReady(member.name), export: exported, service, slices: own }];
  });
}

/**
 * Brings one cluster to what the plan says. "again": it is not ready for that.
 * @param keepsImport whether a cluster that is down may still export the Service. Its endpoints go then, but its address stays
 */
async function bring(
  { log }: FederationContext,
  member: Member,
  name: string,
  namespace: string,
  { conditions, imported }: ServicePlan,
  keepsImport: boolean,
): Promise<"done" | "again"> {
  const { exports, imports, services, slices } = cachesOf(member);
  const { client } = member.access;
  const put = async <T extends KubeObject>(informer: Informer<T>, wanted: T): Promise<T> => {
    const live = informer.lister.get(wanted.metadata.name!, namespace);
    if (live && covers(live, wanted)) return live;
    const { type } = informer;
    const body = { ...wanted, apiVersion: type.group ? `${type.group}/${type.version}` : type.version, kind: type.kind };
    return client.patch(type, wanted.metadata.name!, { type: "apply", body }, { namespace, fieldManager: "federation", force: true });
  };
  try {
    const exported = exports.lister.get(name, namespace);
    const status = { conditions: conditions.get(member.name) ?? [] };
    if (exported && conditions.has(member.name) && !jsonEqual(exported.status, status))
      await client.updateStatus(ServiceExports, { ...exported, status });
    const present = slices.lister.byIndex("service", `${namespace}/${derivedName(name)}`);
    const kept = new Set(imported?.slices.map(({ metadata }) => metadata.name));
    for (const slice of present) if (!kept.has(slice.metadata.name)) await deleteImported(client, EndpointSlices, slice);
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
      return "again";
    }
    // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
    const derived = await put(services as Informer<any>, derivedService(name, namespace, imported.ports));
    // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
    for (const slice of imported.slices) await put(slices as Informer<any>, slice);
    const made = await put(imports, serviceImport(name, namespace, imported.ports, derived));
    const members = { clusters: imported.clusters.map((cluster) => ({ cluster })) };
    if (!jsonEqual(made.status, members)) await client.updateStatus(ServiceImports, { ...made, status: members });
    return "done";
  } catch (error) {
    // The namespace may come a moment later, and a cluster that can't be reached gets everything when it returns.
    if (isApiError(error, "ServiceUnavailable", "NotFound", "Conflict")) return "again";
    throw error;
  }
}
