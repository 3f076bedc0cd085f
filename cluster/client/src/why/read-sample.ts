// Reads the part of a large cluster that the rules need. All of it would take many seconds and
// gigabytes.
import {
  Events,
  isApiError,
  isPodReady,
  type KubeObject,
  matchesLabels,
  Nodes,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  type Pod,
  Pods,
  type ResourceType,
  type Service,
  Services,
} from "@flotilla/api";
import { HOLLOW_LABEL } from "@flotilla/api/hollow.ts";
import type { ApiClient, ListOptions } from "@flotilla/client";
import { NEEDED } from "@flotilla/explain";
import type { Census } from "@flotilla/rpc/control";

/**
 * The maximum number of pods to read for one workload. A workload with more pods is explained by
 * the examples in the census.
 */
const MAX_WORKLOAD_PODS = 500;
const MAX_NODES = 50;
const SAMPLED: readonly ResourceType[] = [Pods, Nodes, Events];
/**
 * The field selector for warnings. It omits the most frequent ones, which the rules also find in
 * the pods' conditions.
 */
const WARNINGS = "type=Warning,reason!=NodeNotReady,reason!=FailedScheduling";
/**
 * The field selector for normal events. It omits events about pods and nodes, which make up nearly
 * all normal events.
 */
const NORMAL_EVENTS = "type=Normal,involvedObject.kind!=Pod,involvedObject.kind!=Node";

/**
 * Reads the kinds with few objects completely. Of the others, it reads the real nodes with their
 * pods, the examples of the census, and what belongs to `subject`. Kinds that can't be read are
 * missing from the result.
 * @param subject the object to explain, or undefined for the whole cluster
 */
export async function readSample(
  api: ApiClient,
  census: Census,
  subject: KubeObject | undefined,
  signal: AbortSignal,
): Promise<Map<string, KubeObject[]>> {
  const kinds = new Map<string, Map<string | undefined, KubeObject>>();
  const all = <T>(type: ResourceType<T>) => [...(kinds.get(type.kind)?.values() ?? [])] as T[];
  const add = (type: ResourceType, objects: readonly KubeObject[]) => {
    const known = kinds.get(type.kind) ?? new Map();
    kinds.set(type.kind, known);
    for (const object of objects) known.set(object.metadata.uid, object);
  };
  const ignoreApiError = (error: unknown) => {
    if (!isApiError(error)) throw error;
  };
  const list = (type: ResourceType, options: ListOptions = {}) =>
    api
      .list(type, { ...options, resourceVersion: "0", signal })
      .then(({ items }) => add(type, items), ignoreApiError);
  // Unlike a GET, this works while etcd has no quorum.
  const getNamed = (type: ResourceType, name: string, namespace?: string) =>
    list(type, { namespace, fieldSelector: `metadata.name=${name}` });
  const getPod = (id: string) =>
    getNamed(Pods, id.slice(id.indexOf("/") + 1), id.slice(0, id.indexOf("/")));

  // Each query for events makes the API server scan all of them, so only those are made whose
  // results the rules use.
  const isPodOrNode = subject?.kind === Pods.kind || subject?.kind === Nodes.kind;
  await Promise.all([
    ...NEEDED.filter((type) => !SAMPLED.includes(type)).map((type) => list(type)),
    list(Events, { fieldSelector: WARNINGS }),
    isPodOrNode && list(Events, { fieldSelector: `involvedObject.name=${subject.metadata.name}` }),
    list(Nodes, { labelSelector: `!${HOLLOW_LABEL}` }),
    ...census.unreadyPods.map(getPod),
  ]);
  // Normal events say what a claim is waiting for, and whether a workload has created pods since it
  // failed to.
  if (
    all(PersistentVolumeClaims).some(isClaimStuck) ||
    all(Events).some(({ reason }) => reason === "FailedCreate")
  ) {
    await list(Events, { fieldSelector: NORMAL_EVENTS });
  }
  if (subject?.kind === Pods.kind) add(Pods, [subject]);
  const withoutEndpoints = (service: Service) =>
    census.servicesWithoutEndpoints.includes(getObjectId(service));
  const owners = subject
    ? [subject]
    : [
        ...all(Services).filter(withoutEndpoints),
        ...all(PersistentVolumeClaims).filter(isClaimStuck),
      ];
  const podQueries = [
    ...all(Nodes).map(({ metadata }) => ({ fieldSelector: `spec.nodeName=${metadata.name}` })),
    ...owners
      .map((owner) => buildPodQuery(owner))
      .filter((query) => query !== undefined && query !== null),
  ];
  await Promise.all(
    [...new Map(podQueries.map((query) => [JSON.stringify(query), query])).values()].map((query) =>
      list(Pods, query),
    ),
  );

  const pods = all(Pods);
  const suspects = [
    ...(subject?.kind === Pods.kind ? [subject as Pod] : []),
    ...pods.filter((pod) => !isPodReady(pod)),
  ];
  const nodeNames = suspects
    .map(({ spec }) => spec.nodeName)
    .filter((name) => typeof name === "string");
  const podNodes = [...new Set(nodeNames)].slice(0, MAX_NODES);
  await Promise.all(
    [...new Set([...census.unhealthyNodes, ...podNodes])].map((name) => getNamed(Nodes, name)),
  );

  const result = new Map([...kinds].map(([kind, objects]) => [kind, [...objects.values()]]));
  // A Service whose ready pods weren't read would seem to have none.
  const isCovered = (service: Service) =>
    !service.spec?.selector ||
    withoutEndpoints(service) ||
    pods.some((pod) => isPodReady(pod) && selects(service, pod));
  if (result.has(Services.kind)) result.set(Services.kind, all(Services).filter(isCovered));
  return result;
}

const getObjectId = ({ metadata }: KubeObject): string => `${metadata.namespace}/${metadata.name}`;

const selects = ({ metadata, spec }: Service, pod: Pod): boolean =>
  metadata.namespace === pod.metadata.namespace &&
  matchesLabels(spec?.selector ?? {}, pod.metadata.labels);

const isClaimStuck = ({ metadata, status }: PersistentVolumeClaim): boolean =>
  status?.phase !== "Bound" || !!metadata.deletionTimestamp;

/** The fields by which Services and workloads select their pods. */
interface Selecting extends KubeObject {
  spec?: {
    replicas?: number;
    completions?: number;
    selector?: { matchLabels?: Record<string, string> };
  };
  status?: { desiredNumberScheduled?: number; readyReplicas?: number; updatedReplicas?: number };
}

/** Returns the query for the pods that the rules about an object need, if there is one. */
function buildPodQuery(object: KubeObject): ListOptions | undefined {
  const { kind, metadata, spec, status } = object as Selecting;
  const { namespace } = metadata;
  const matching = (labels: object | undefined) =>
    labels && {
      namespace,
      labelSelector: Object.entries(labels)
        .map(([key, value]) => `${key}=${value}`)
        .join(),
    };
  // No selector finds the pods that use a claim.
  if (kind === PersistentVolumeClaims.kind) return { namespace };
  if (kind === Services.kind) return matching(spec?.selector);
  const size = spec?.replicas ?? spec?.completions ?? status?.desiredNumberScheduled ?? 0;
  // The rules only look at the pods of a workload that lacks some.
  const isComplete = status?.readyReplicas === size && status.updatedReplicas === size;
  return size <= MAX_WORKLOAD_PODS && !isComplete
    ? matching(spec?.selector?.matchLabels)
    : undefined;
}
