import {
  type Deployment,
  type EndpointSlice,
  isConditionTrue,
  type Job,
  type KubeObject,
  type Node,
  type Pod,
  type ReplicaSet,
  type Service,
  type StatefulSet,
} from "@flotilla/api";
import type { ObjectHistory } from "../world/object-history.ts";

type Check = (written: ObjectHistory) => (string | undefined)[];

const getName = ({ metadata }: KubeObject) => metadata.name!;
const isReady = ({ status }: Pod) => isConditionTrue(status?.conditions, "Ready");

const nodes: Check = (written) =>
  written.objects<Node>("nodes").map((node) => {
    if (!isConditionTrue(node.status?.conditions, "Ready")) {
      return `node ${getName(node)} is not ready`;
    }
    const taint = node.spec?.taints?.[0];
    return taint && `node ${getName(node)} still has the taint ${taint.key}`;
  });

const deployments: Check = (written) =>
  written.objects<Deployment>("deployments").map((one) => {
    const { replicas } = one.spec!;
    const {
      observedGeneration,
      replicas: all = 0,
      updatedReplicas = 0,
      readyReplicas = 0,
    } = one.status ?? {};
    if (observedGeneration !== one.metadata.generation) {
      return `deployment ${getName(one)} was not looked at since its last change`;
    }
    if ([all, updatedReplicas, readyReplicas].every((n) => n === replicas)) return undefined;
    return `deployment ${getName(one)} wants ${replicas} pods and has ${all}: ${updatedReplicas} new, ${readyReplicas} ready`;
  });

const statefulSets: Check = (written) =>
  written.objects<StatefulSet>("statefulsets").map((one) => {
    const { replicas } = one.spec!;
    const {
      replicas: all = 0,
      readyReplicas = 0,
      currentRevision,
      updateRevision,
    } = one.status ?? {};
    if (all === replicas && readyReplicas === replicas && currentRevision === updateRevision) {
      return undefined;
    }
    return `stateful set ${getName(one)} wants ${replicas} pods and has ${all}: ${readyReplicas} ready, ${currentRevision} → ${updateRevision}`;
  });

const jobs: Check = (written) =>
  written.objects<Job>("jobs").map((one) => {
    if (isConditionTrue(one.status?.conditions, "Complete")) return undefined;
    return `job ${getName(one)} has not finished: ${one.status?.succeeded ?? 0} of ${one.spec!.completions}`;
  });

const pods: Check = (written) => {
  const owners = new Set(
    ["replicasets", "statefulsets", "jobs"]
      .flatMap((kind) => written.objects(kind))
      .map((o) => o.metadata.uid),
  );
  return written.objects<Pod>("pods").map((pod) => {
    const { deletionTimestamp, ownerReferences = [] } = pod.metadata;
    if (deletionTimestamp) return `pod ${getName(pod)} is still being deleted`;
    if (ownerReferences.some(({ uid }) => !owners.has(uid))) {
      return `pod ${getName(pod)} has lost its owner and still exists`;
    }
    const { phase } = pod.status!;
    return phase === "Succeeded" || phase === "Failed" || isReady(pod)
      ? undefined
      : `pod ${getName(pod)} is ${phase} and not ready`;
  });
};

const replicaSets: Check = (written) => {
  const owners = new Set(written.objects("deployments").map(({ metadata }) => metadata.uid));
  return written.objects<ReplicaSet>("replicasets").map((one) => {
    const isOrphaned = (one.metadata.ownerReferences ?? []).some(({ uid }) => !owners.has(uid));
    return isOrphaned
      ? `replica set ${getName(one)} has lost its deployment and still exists`
      : undefined;
  });
};

/** The addresses behind each Service are those of its ready pods. */
const endpoints: Check = (written) => {
  const slices = written.objects<EndpointSlice>("endpointslices");
  const all = written.objects<Pod>("pods");
  return written.objects<Service>("services").map((service) => {
    const app = service.spec?.selector?.["app"];
    if (app === undefined) return undefined;
    const serviceSlices = slices.filter(
      ({ metadata }) => metadata.labels?.["kubernetes.io/service-name"] === getName(service),
    );
    const ready = serviceSlices
      .flatMap((slice) => slice.endpoints ?? [])
      .filter(({ conditions }) => conditions?.ready);
    const has = ready.flatMap(({ addresses }) => addresses ?? []).sort();
    const wants = all
      .filter((pod) => pod.metadata.labels?.["app"] === app && isReady(pod))
      .map((pod) => pod.status!.podIP!);
    if (has.join() === wants.sort().join()) return undefined;
    return `service ${getName(service)} leads to [${has.join(", ")}], and its ready pods are [${wants.join(", ")}]`;
  });
};

const CHECKS: readonly Check[] = [
  nodes,
  deployments,
  replicaSets,
  statefulSets,
  jobs,
  pods,
  endpoints,
];

/** Returns everything that a cluster without faults still has to do. */
export const listUnfinished = (written: ObjectHistory): string[] =>
  CHECKS.flatMap((check) => check(written)).filter(
    (problem): problem is string => problem !== undefined,
  );
