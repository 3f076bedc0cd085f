import {
  type Condition,
  type KubeObject,
  type LabelSelector,
  type Namespaced,
  type ResourceList,
  resourceType,
  type Taint,
  type Toleration,
} from "@flotilla/api";

/** A cluster that belongs to the federation (cluster.karmada.io/v1alpha1). */
export interface Cluster extends KubeObject {
  spec: {
    /** The UID of the cluster's namespace kube-system. It tells whether a cluster joins twice under different names. */
    id?: string;
    /** The federation connects to its members. Agents in the members, which Karmada calls Pull, don't exist here. */
    syncMode: "Push";
    /** URL of the cluster's API server. */
    apiEndpoint?: string;
    /** The Secret with the keys `token` and `caBundle`. */
    secretRef?: { namespace: string; name: string };
    insecureSkipTLSVerification?: boolean;
    provider?: string;
    region?: string;
    zones?: string[];
    taints?: Taint[];
  };
  status?: ClusterStatus;
}

export interface ClusterStatus {
  kubernetesVersion?: string;
  apiEnablements?: { groupVersion: string; resources: { name: string; kind: string }[] }[];
  conditions?: Condition[];
  nodeSummary?: { totalNum: number; readyNum: number };
  resourceSummary?: {
    /** What the nodes that take pods have. */
    allocatable: ResourceList;
    /** What pods request that no node has been chosen for yet. */
    allocating: ResourceList;
    /** What the pods on nodes request. */
    allocated: ResourceList;
  };
}

/** Selects clusters. Everything that is given must match. */
export interface ClusterAffinity {
  labelSelector?: LabelSelector;
  /** Compares `provider`, `region` and `zone`. */
  fieldSelector?: { matchExpressions?: { key: string; operator: string; values?: string[] }[] };
  clusterNames?: string[];
  exclude?: string[];
}

export interface ResourceSelector {
  apiVersion: string;
  kind: string;
  /** Only for policies of the whole federation. Empty: objects in any namespace. */
  namespace?: string;
  name?: string;
  labelSelector?: LabelSelector;
}

export interface ReplicaScheduling {
  /** Duplicated: every cluster gets all replicas. Divided: the clusters share them. */
  replicaSchedulingType?: "Duplicated" | "Divided";
  /** Aggregated: in as few clusters as possible. Weighted: in proportion to weights, which are equal if none are given. */
  replicaDivisionPreference?: "Aggregated" | "Weighted";
  weightPreference?: {
    staticWeightList?: { targetCluster: ClusterAffinity; weight: number }[];
    /** The weight of a cluster is the number of replicas for which it has room. */
    dynamicWeight?: "AvailableReplicas";
  };
}

/** Says which clusters get an object. Without a field, all of them do. */
export interface Placement {
  clusterAffinity?: ClusterAffinity;
  clusterTolerations?: Toleration[];
  replicaScheduling?: ReplicaScheduling;
}

export type PurgeMode = "Directly" | "Gracefully";
export type ConflictResolution = "Abort" | "Overwrite";

/** Says which objects go to which clusters (policy.karmada.io/v1alpha1). */
export interface PropagationPolicy extends KubeObject {
  spec: {
    resourceSelectors: ResourceSelector[];
    placement?: Placement;
    /** If several policies select an object, the one with the highest priority counts. */
    priority?: number;
    /** Whether an object of the same name that somebody has made in a cluster is taken over. */
    conflictResolution?: ConflictResolution;
    failover?: { cluster?: { purgeMode?: PurgeMode } };
  };
}

type PlainOperator = "add" | "remove" | "replace";

export interface Overriders {
  /** Operations of a JSON patch (RFC 6902). */
  plaintext?: { path: string; operator: PlainOperator; value?: unknown }[];
  imageOverrider?: {
    /** The field with the image, such as /spec/containers/0/image. By default, the images of all containers change. */
    predicate?: { path: string };
    component: "Registry" | "Repository" | "Tag";
    operator: PlainOperator;
    value?: string;
  }[];
  commandOverrider?: { containerName: string; operator: "add" | "remove"; value?: string[] }[];
  argsOverrider?: { containerName: string; operator: "add" | "remove"; value?: string[] }[];
  labelsOverrider?: { operator: PlainOperator; value: Record<string, string> }[];
  annotationsOverrider?: { operator: PlainOperator; value: Record<string, string> }[];
}

/** Says how objects differ between clusters (policy.karmada.io/v1alpha1). */
export interface OverridePolicy extends KubeObject {
  spec: {
    /** Without any, every object is selected. */
    resourceSelectors?: ResourceSelector[];
    overrideRules: { targetCluster?: ClusterAffinity; overriders: Overriders }[];
  };
}

/** Taints clusters by their conditions (policy.karmada.io/v1alpha1). */
export interface ClusterTaintPolicy extends KubeObject {
  spec: {
    /** Without it, the policy applies to every cluster. */
    targetClusters?: ClusterAffinity;
    /** The taints are added when all of these match. */
    addOnConditions?: ConditionMatch[];
    /** The taints are removed when all of these match. */
    removeOnConditions?: ConditionMatch[];
    taints: { key: string; value?: string; effect: string }[];
  };
}

export interface ConditionMatch {
  conditionType: string;
  operator: "In" | "NotIn";
  statusValues: string[];
}

export interface TargetCluster {
  name: string;
  replicas?: number;
}

export interface ObjectReference {
  apiVersion: string;
  kind: string;
  namespace?: string;
  name: string;
  uid?: string;
}

/** A cluster that has to give up an object, and keeps it until it runs elsewhere. */
export interface EvictionTask {
  fromCluster: string;
  purgeMode: PurgeMode;
  reason: string;
  message?: string;
  producer: string;
  creationTimestamp: string;
}

/** Says in which clusters one object is, and how it is there (work.karmada.io/v1alpha2). The federation makes one for each object. */
export interface ResourceBinding extends KubeObject {
  spec: {
    resource: ObjectReference;
    /** The number of pods that the object asks for. 0 if it has none. */
    replicas?: number;
    replicaRequirements?: { resourceRequest?: ResourceList };
    placement?: Placement;
    conflictResolution?: ConflictResolution;
    failover?: PropagationPolicy["spec"]["failover"];
    /** The scheduler's decision. */
    clusters?: TargetCluster[];
    gracefulEvictionTasks?: EvictionTask[];
    /** When somebody has asked to place the object anew. */
    rescheduleTriggeredAt?: string;
  };
  status?: {
    schedulerObservedGeneration?: number;
    lastScheduledTime?: string;
    conditions?: Condition[];
    aggregatedStatus?: AggregatedStatusItem[];
  };
}

export type Health = "Healthy" | "Unhealthy" | "Unknown";

export interface AggregatedStatusItem {
  clusterName: string;
  /** The object's status in this cluster. */
  status?: Record<string, unknown>;
  applied?: boolean;
  appliedMessage?: string;
  health?: Health;
}

/** An object as one cluster should have it (work.karmada.io/v1alpha1). It is in the namespace karmada-es-CLUSTER. */
export interface Work extends Namespaced<KubeObject> {
  spec: { workload: { manifests: KubeObject[] } };
  status?: {
    conditions?: Condition[];
    manifestStatuses?: ManifestStatus[];
  };
}

export interface ManifestStatus {
  identifier: { ordinal: number; group: string; version: string; kind: string; resource: string; namespace?: string; name: string };
  status?: Record<string, unknown>;
  health?: Health;
}

/** The namespace for the federation's credentials, in the federation and in each cluster. */
export const CREDENTIALS_NAMESPACE = "karmada-cluster";

const POLICY = ["policy.karmada.io", "v1alpha1"] as const;
const inCluster = false;

export const Clusters = resourceType<Cluster>("cluster.karmada.io", "v1alpha1", "clusters", "Cluster", inCluster);
export const PropagationPolicies = resourceType<PropagationPolicy>(...POLICY, "propagationpolicies", "PropagationPolicy");
export const ClusterPropagationPolicies = resourceType<PropagationPolicy>(
  ...POLICY,
  "clusterpropagationpolicies",
  "ClusterPropagationPolicy",
  inCluster,
);
export const OverridePolicies = resourceType<OverridePolicy>(...POLICY, "overridepolicies", "OverridePolicy");
export const ClusterOverridePolicies = resourceType<OverridePolicy>(
  ...POLICY,
  "clusteroverridepolicies",
  "ClusterOverridePolicy",
  inCluster,
);
export const ClusterTaintPolicies = resourceType<ClusterTaintPolicy>(...POLICY, "clustertaintpolicies", "ClusterTaintPolicy", inCluster);
export const ResourceBindings = resourceType<ResourceBinding>("work.karmada.io", "v1alpha2", "resourcebindings", "ResourceBinding");
export const ClusterResourceBindings = resourceType<ResourceBinding>(
  "work.karmada.io",
  "v1alpha2",
  "clusterresourcebindings",
  "ClusterResourceBinding",
  inCluster,
);
export const Works = resourceType<Work>("work.karmada.io", "v1alpha1", "works", "Work");
