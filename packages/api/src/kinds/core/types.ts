import type * as k8s from "@kubernetes/client-node";
import { resourceType, virtualType } from "../../resource-type.ts";
import type { Namespaced, Obj, Wire, WithSpec } from "../../types.ts";

export const Bindings = virtualType("", "v1", "bindings", "Binding");

export type ComponentStatus = Obj<k8s.V1ComponentStatus>;
export const ComponentStatuses = virtualType<ComponentStatus>(
  "",
  "v1",
  "componentstatuses",
  "ComponentStatus",
  { namespaced: false },
);

export type ConfigMap = Namespaced<Obj<k8s.V1ConfigMap>>;
export const ConfigMaps = resourceType<ConfigMap>("", "v1", "configmaps", "ConfigMap");

export type Endpoints = Namespaced<Obj<k8s.V1Endpoints>>;
export const EndpointsResource = resourceType<Endpoints>("", "v1", "endpoints", "Endpoints");

export type Event = Namespaced<Obj<k8s.CoreV1Event>>;
export const Events = resourceType<Event>("", "v1", "events", "Event");

export type LimitRange = Namespaced<Obj<k8s.V1LimitRange>>;
export const LimitRanges = resourceType<LimitRange>("", "v1", "limitranges", "LimitRange");

export type Namespace = Obj<k8s.V1Namespace>;
export const Namespaces = resourceType<Namespace>("", "v1", "namespaces", "Namespace", {
  namespaced: false,
});

export type Node = Obj<k8s.V1Node>;
export const Nodes = resourceType<Node>("", "v1", "nodes", "Node", { namespaced: false });

export type PersistentVolumeClaim = Namespaced<WithSpec<Obj<k8s.V1PersistentVolumeClaim>>>;
export const PersistentVolumeClaims = resourceType<PersistentVolumeClaim>(
  "",
  "v1",
  "persistentvolumeclaims",
  "PersistentVolumeClaim",
);

export type PersistentVolume = WithSpec<Obj<k8s.V1PersistentVolume>>;
export const PersistentVolumes = resourceType<PersistentVolume>(
  "",
  "v1",
  "persistentvolumes",
  "PersistentVolume",
  { namespaced: false },
);

export type Pod = Namespaced<WithSpec<Obj<k8s.V1Pod>>>;
export type PodSpec = Wire<k8s.V1PodSpec>;
export type PodStatus = Wire<k8s.V1PodStatus>;
export type PodTemplateSpec = Wire<k8s.V1PodTemplateSpec>;
export type Container = Wire<k8s.V1Container>;
export type EphemeralContainer = Wire<k8s.V1EphemeralContainer>;
export type ContainerStatus = Wire<k8s.V1ContainerStatus>;
export type Volume = Wire<k8s.V1Volume>;
export type Probe = Wire<k8s.V1Probe>;
export const Pods = resourceType<Pod>("", "v1", "pods", "Pod");

export type PodTemplate = Namespaced<Obj<k8s.V1PodTemplate>>;
export const PodTemplates = resourceType<PodTemplate>("", "v1", "podtemplates", "PodTemplate");

export type ReplicationController = Namespaced<WithSpec<Obj<k8s.V1ReplicationController>>>;
export const ReplicationControllers = resourceType<ReplicationController>(
  "",
  "v1",
  "replicationcontrollers",
  "ReplicationController",
);

export type ResourceQuota = Namespaced<Obj<k8s.V1ResourceQuota>>;
export const ResourceQuotas = resourceType<ResourceQuota>(
  "",
  "v1",
  "resourcequotas",
  "ResourceQuota",
);

export type Secret = Namespaced<Obj<k8s.V1Secret>>;
export const Secrets = resourceType<Secret>("", "v1", "secrets", "Secret");

export type ServiceAccount = Namespaced<Obj<k8s.V1ServiceAccount>>;
export const ServiceAccounts = resourceType<ServiceAccount>(
  "",
  "v1",
  "serviceaccounts",
  "ServiceAccount",
);

export type Service = Namespaced<WithSpec<Obj<k8s.V1Service>>>;
export type ServiceSpec = Wire<k8s.V1ServiceSpec>;
export const Services = resourceType<Service>("", "v1", "services", "Service");
