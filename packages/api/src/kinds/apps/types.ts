import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Namespaced, Obj, WithSpec } from "../../types.ts";

export type ControllerRevision = Namespaced<Obj<k8s.V1ControllerRevision>>;
export const ControllerRevisions = resourceType<ControllerRevision>(
  "apps",
  "v1",
  "controllerrevisions",
  "ControllerRevision",
);

export type DaemonSet = Namespaced<WithSpec<Obj<k8s.V1DaemonSet>>>;
export const DaemonSets = resourceType<DaemonSet>("apps", "v1", "daemonsets", "DaemonSet");

export type Deployment = Namespaced<WithSpec<Obj<k8s.V1Deployment>>>;
export const Deployments = resourceType<Deployment>("apps", "v1", "deployments", "Deployment");

export type ReplicaSet = Namespaced<WithSpec<Obj<k8s.V1ReplicaSet>>>;
export const ReplicaSets = resourceType<ReplicaSet>("apps", "v1", "replicasets", "ReplicaSet");

export type StatefulSet = Namespaced<WithSpec<Obj<k8s.V1StatefulSet>>>;
export const StatefulSets = resourceType<StatefulSet>("apps", "v1", "statefulsets", "StatefulSet");
