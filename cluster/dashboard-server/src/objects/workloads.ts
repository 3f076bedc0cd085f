import {
  type DaemonSet,
  DaemonSets,
  type Deployment,
  Deployments,
  type Job,
  Jobs,
  type KubeObject,
  type ResourceType,
  type StatefulSet,
  StatefulSets,
} from "@flotilla/api";
import type { Key, WorkloadEntry } from "@flotilla/recording";
import type { MakeView } from "./view.ts";

/**
 * Creates the view of one workload kind. `buildEntry` extracts the counts, whose field names differ
 * by kind.
 */
function workload<T>(type: ResourceType<T>, buildEntry: (object: T) => WorkloadEntry): MakeView {
  const getKey = (namespace: string, name: string): Key<"workload"> =>
    `workload/${namespace}/${type.kind}/${name}`;
  const keyOfObject = (object: T) => {
    const { namespace, name } = (object as KubeObject).metadata;
    return getKey(namespace!, name!);
  };
  return ({ live }) => ({
    type,
    getKey: keyOfObject,
    set: (object: T) => live.set(keyOfObject(object), buildEntry(object)),
    delete: (namespace, name) => live.delete(getKey(namespace, name)),
  });
}

const replicated = ({ spec, status }: Deployment | StatefulSet): WorkloadEntry => ({
  desired: spec?.replicas ?? 1,
  ready: status?.readyReplicas ?? 0,
  updated: status?.updatedReplicas ?? 0,
});

export const WORKLOADS: readonly MakeView[] = [
  workload<Deployment>(Deployments, replicated),
  workload<StatefulSet>(StatefulSets, replicated),
  workload<DaemonSet>(DaemonSets, ({ status }) => ({
    desired: status?.desiredNumberScheduled ?? 0,
    ready: status?.numberReady ?? 0,
    updated: status?.updatedNumberScheduled ?? 0,
  })),
  // A Job is complete when `completions` pods have succeeded.
  workload<Job>(Jobs, ({ spec, status }) => ({
    desired: spec?.completions ?? 1,
    ready: status?.succeeded ?? 0,
    updated: (status?.succeeded ?? 0) + (status?.active ?? 0),
  })),
];
