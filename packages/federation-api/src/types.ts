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
    /**
     * The UID of the cluster's kube-system namespace. It detects a cluster that joins twice under
     * different names.
     */
    id?: string;
    /**
     * The federation connects to its members. Karmada's Pull mode, with an agent in each member, is
     * not supported.
     */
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
    /** The allocatable resources of the schedulable nodes. */
    allocatable: ResourceList;
    /** The requests of unscheduled pods. */
    allocating: ResourceList;
    /** The requests of scheduled pods. */
    allocated: ResourceList;
  };
}

/** Selects clusters. All fields that are set must match. */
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
  /**
   * The namespace of the objects to select. It only applies to cluster-scoped policies. If it is
   * empty, any namespace matches.
   */
  namespace?: string;
  name?: string;
  labelSelector?: LabelSelector;
}

export interface ReplicaScheduling {
  /** Duplicated: every cluster gets all replicas. Divided: the clusters share them. */
  replicaSchedulingType?: "Duplicated" | "Divided";
  /**
   * Aggregated: in as few clusters as possible. Weighted: in proportion to weights, which default
   * to equal.
   */
  replicaDivisionPreference?: "Aggregated" | "Weighted";
  weightPreference?: {
    staticWeightList?: { targetCluster: ClusterAffinity; weight: number }[];
    /** A cluster's weight is the number of additional replicas that fit in it. */
    dynamicWeight?: "AvailableReplicas";
  };
}

/** Selects the clusters that get an object. If empty, all of them do. */
export interface Placement {
  clusterAffinity?: ClusterAffinity;
  clusterTolerations?: Toleration[];
  replicaScheduling?: ReplicaScheduling;
}

export type PurgeMode = "Directly" | "Gracefully";
export type ConflictResolution = "Abort" | "Overwrite";

/** Defines which objects are propagated to which clusters (policy.karmada.io/v1alpha1). */
export interface PropagationPolicy extends KubeObject {
  spec: {
    resourceSelectors: ResourceSelector[];
    placement?: Placement;
    /** If several policies select an object, the highest priority wins. */
    priority?: number;
    /** Whether an existing object of the same name in a member cluster is adopted. */
    conflictResolution?: ConflictResolution;
    failover?: { cluster?: { purgeMode?: PurgeMode } };
  };
}

type PlainOperator = "add" | "remove" | "replace";

export interface Overriders {
  /** Operations of a JSON patch (RFC 6902). */
  plaintext?: { path: string; operator: PlainOperator; value?: unknown }[];
  imageOverrider?: {
    /**
     * The field with the image, such as /spec/containers/0/image. By default, the images of all
     * containers change.
     */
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

/** Defines per-cluster overrides for objects (policy.karmada.io/v1alpha1). */
export interface OverridePolicy extends KubeObject {
  spec: {
    /** Selects the objects to override. If there are no selectors, every object is selected. */
    resourceSelectors?: ResourceSelector[];
    overrideRules: { targetCluster?: ClusterAffinity; overriders: Overriders }[];
  };
}

/** Taints clusters by their conditions (policy.karmada.io/v1alpha1). */
export interface ClusterTaintPolicy extends KubeObject {
  spec: {
    /** Selects the clusters to taint. If it is unset, the policy applies to every cluster. */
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

/** A pending eviction from a cluster, which keeps the object until it runs elsewhere. */
export interface EvictionTask {
  fromCluster: string;
  purgeMode: PurgeMode;
  reason: string;
  message?: string;
  producer: string;
  creationTimestamp: string;
}

/**
 * Binds one object to its clusters and holds its status in each (work.karmada.io/v1alpha2). The
 * federation creates one per object.
 */
export interface ResourceBinding extends KubeObject {
  spec: {
    resource: ObjectReference;
    /** The object's desired replica count, or 0 if it has none. */
    replicas?: number;
    replicaRequirements?: { resourceRequest?: ResourceList };
    placement?: Placement;
    conflictResolution?: ConflictResolution;
    failover?: PropagationPolicy["spec"]["failover"];
    /** The scheduler's decision. */
    clusters?: TargetCluster[];
    gracefulEvictionTasks?: EvictionTask[];
    /** The time when rescheduling was last requested. */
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

/**
 * The desired state of an object in one cluster (work.karmada.io/v1alpha1), in the namespace
 * karmada-es-CLUSTER.
 */
export interface Work extends Namespaced<KubeObject> {
  spec: { workload: { manifests: KubeObject[] } };
  status?: {
    conditions?: Condition[];
    manifestStatuses?: ManifestStatus[];
  };
}

export interface ManifestStatus {
  identifier: {
    ordinal: number;
    group: string;
    version: string;
    kind: string;
    resource: string;
    namespace?: string;
    name: string;
  };
  status?: Record<string, unknown>;
  health?: Health;
}

/** The namespace for the federation's credentials, in the federation and in each cluster. */
export const CREDENTIALS_NAMESPACE = "karmada-cluster";

const POLICY = ["policy.karmada.io", "v1alpha1"] as const;

export const Clusters = resourceType<Cluster>(
  "cluster.karmada.io",
  "v1alpha1",
  "clusters",
  "Cluster",
  { namespaced: false },
);
export const PropagationPolicies = resourceType<PropagationPolicy>(
  ...POLICY,
  "propagationpolicies",
  "PropagationPolicy",
);
export const ClusterPropagationPolicies = resourceType<PropagationPolicy>(
  ...POLICY,
  "clusterpropagationpolicies",
  "ClusterPropagationPolicy",
  { namespaced: false },
);
export const OverridePolicies = resourceType<OverridePolicy>(
  ...POLICY,
  "overridepolicies",
  "OverridePolicy",
);
export const ClusterOverridePolicies = resourceType<OverridePolicy>(
  ...POLICY,
  "clusteroverridepolicies",
  "ClusterOverridePolicy",
  { namespaced: false },
);
export const ClusterTaintPolicies = resourceType<ClusterTaintPolicy>(
  ...POLICY,
  "clustertaintpolicies",
  "ClusterTaintPolicy",
  { namespaced: false },
);
export const ResourceBindings = resourceType<ResourceBinding>(
  "work.karmada.io",
  "v1alpha2",
  "resourcebindings",
  "ResourceBinding",
);
export const ClusterResourceBindings = resourceType<ResourceBinding>(
  "work.karmada.io",
  "v1alpha2",
  "clusterresourcebindings",
  "ClusterResourceBinding",
  { namespaced: false },
);
export const Works = resourceType<Work>("work.karmada.io", "v1alpha1", "works", "Work");
