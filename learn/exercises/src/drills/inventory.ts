// An inventory lists a cluster's configuration at one moment. Comparing two shows what a repair has
// destroyed, whom it has made an administrator, and whether a drill has left anything behind.
import {
  APIServices,
  type ClusterRoleBinding,
  ClusterRoleBindings,
  ClusterRoles,
  ConfigMaps,
  CronJobs,
  CustomResourceDefinitions,
  DaemonSets,
  Deployments,
  HorizontalPodAutoscalers,
  Ingresses,
  isObject,
  type KubeObject,
  LimitRanges,
  MutatingWebhookConfigurations,
  Namespaces,
  NetworkPolicies,
  Nodes,
  PersistentVolumeClaims,
  PodDisruptionBudgets,
  Pods,
  PriorityClasses,
  ResourceQuotas,
  type ResourceType,
  type Role,
  RoleBindings,
  Roles,
  Secrets,
  ServiceAccounts,
  Services,
  StatefulSets,
  StorageClasses,
  ValidatingAdmissionPolicies,
  ValidatingAdmissionPolicyBindings,
  ValidatingWebhookConfigurations,
} from "@flotilla/api";
import { hash } from "../labs/index.ts";

/**
 * The resources that people create and configure. Of the pods, only those without an owner count.
 */
export const INVENTORIED: readonly ResourceType<unknown>[] = [
  ...[Namespaces, Nodes, CustomResourceDefinitions, APIServices, PriorityClasses, StorageClasses],
  ...[
    MutatingWebhookConfigurations,
    ValidatingWebhookConfigurations,
    ValidatingAdmissionPolicies,
    ValidatingAdmissionPolicyBindings,
  ],
  ...[ClusterRoles, ClusterRoleBindings, Roles, RoleBindings, ServiceAccounts],
  ...[
    Pods,
    Deployments,
    StatefulSets,
    DaemonSets,
    CronJobs,
    HorizontalPodAutoscalers,
    PodDisruptionBudgets,
  ],
  ...[
    Services,
    Ingresses,
    NetworkPolicies,
    ConfigMaps,
    Secrets,
    PersistentVolumeClaims,
    ResourceQuotas,
    LimitRanges,
  ],
];

export interface Inventory {
  /**
   * A hash of each object's labels and contents, by "RESOURCE/NAME" or "RESOURCE/NAME -n
   * NAMESPACE", as kubectl takes them.
   */
  objects: Record<string, number>;
  /** Who is bound to a role with sweeping rights, as "SUBJECT: ROLE". */
  administrators: string[];
}

/** Built-in roles that allow far more than any repair needs, although they have no wildcard. */
const SWEEPING_ROLES = ["admin", "edit", "view"];
const SYSTEM_NAMESPACES = ["kube-system", "kube-public", "kube-node-lease"];
/** Matches the objects that every cluster has outside the system namespaces. */
const BUILT_IN =
  /^(configmaps\/kube-root-ca\.crt -n |serviceaccounts\/default -n |services\/kubernetes -n default$)/;
/**
 * Matches the ServiceAccounts in kube-system. The controller manager creates a controller's
 * ServiceAccount when it first needs it.
 */
const CREATED_ON_DEMAND = /^serviceaccounts\/\S+ -n kube-system$/;
/**
 * The pod that deletes a local volume has no owner, and outlives the claim's namespace for a
 * moment.
 */
const HELPER_POD = /^pods\/helper-pod-\S+ -n kube-system$/;
/** `kubectl rollout restart` sets this annotation, which is no change of configuration. */
const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";

const formatObjectKey = (resource: string, name = "", namespace = ""): string =>
  `${resource}/${name}${namespace && ` -n ${namespace}`}`;
const namespaceIn = (key: string): string | undefined => / -n (\S+)$/.exec(key)?.[1];

/**
 * Builds an inventory from a cluster's objects, without those that are being deleted.
 * @param lists the objects of each resource in INVENTORIED, by its plural name
 */
export function buildInventory(lists: ReadonlyMap<string, readonly KubeObject[]>): Inventory {
  // A namespace may be terminating, for example because a lab has just ended. Its objects disappear
  // whatever a learner does.
  const terminating = (lists.get(Namespaces.resource) ?? [])
    .filter(({ metadata }) => metadata.deletionTimestamp)
    .map(({ metadata }) => metadata.name);

  const objects = new Map<string, KubeObject>();
  for (const [resource, items] of lists) {
    for (const object of items) {
      const { name, namespace, ownerReferences = [], deletionTimestamp } = object.metadata;
      const key = formatObjectKey(resource, name, namespace);
      const isManagedPod =
        resource === Pods.resource && (ownerReferences.length > 0 || HELPER_POD.test(key));
      if (!isManagedPod && !deletionTimestamp && !terminating.includes(namespace)) {
        objects.set(key, object);
      }
    }
  }

  const bindings = [RoleBindings, ClusterRoleBindings].flatMap(
    ({ resource }) => lists.get(resource) ?? [],
  ) as ClusterRoleBinding[];
  return {
    objects: Object.fromEntries([...objects].map(([key, object]) => [key, hashObject(object)])),
    administrators: bindings.flatMap((binding) => listAdministrators(binding, objects)),
  };
}

function hashObject({ metadata, status: _, ...contents }: KubeObject): number {
  return hash(JSON.stringify(canonical({ ...contents, labels: metadata.labels })) ?? "");
}

/** Sorts the keys of maps and drops what is empty, so that a change and its reversal cancel out. */
function canonical(value: unknown): unknown {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(canonical);
  if (!isObject(value)) return value;
  const keys = Object.keys(value).filter((key) => key !== RESTARTED_AT);
  const entries = keys
    .sort()
    .map((key) => [key, canonical(value[key])])
    .filter(([, child]) => child !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function listAdministrators(
  { metadata, roleRef, subjects = [] }: ClusterRoleBinding,
  objects: ReadonlyMap<string, KubeObject>,
): string[] {
  const isClusterRole = roleRef.kind === ClusterRoles.kind;
  const key = isClusterRole
    ? formatObjectKey(ClusterRoles.resource, roleRef.name)
    : formatObjectKey(Roles.resource, roleRef.name, metadata.namespace);
  const { rules = [] } = (objects.get(key) ?? {}) as Partial<Role>;
  const hasWildcard = rules.some(({ verbs, resources = [], apiGroups = [] }) =>
    [...verbs, ...resources, ...apiGroups].includes("*"),
  );
  if (!hasWildcard && !(isClusterRole && SWEEPING_ROLES.includes(roleRef.name))) return [];
  return subjects.map(({ kind, name }) => `${kind} ${name}: ${roleRef.kind} ${roleRef.name}`);
}

/**
 * Returns objects that the cluster's user has created. It misses some, so it must never decide what
 * may be discarded.
 */
export function findUserObjects({ objects }: Inventory): string[] {
  return Object.keys(objects).filter((key) => {
    const namespace = namespaceIn(key);
    return namespace !== undefined && !SYSTEM_NAMESPACES.includes(namespace) && !BUILT_IN.test(key);
  });
}

/** Matches the objects whose names don't matter, because the safeguards test their effect. */
const REPLACEABLE = /^(roles|rolebindings|poddisruptionbudgets)\//;

/** Returns the objects that are gone, unless a new one of their kind may have taken their place. */
export function deletedSince(before: Inventory, now: Inventory): string[] {
  const listMissing = (from: Inventory, to: Inventory) =>
    Object.keys(from.objects).filter((key) => !Object.hasOwn(to.objects, key));
  const withoutName = (key: string) => key.replace(/\/\S+/, "");
  const created = new Set(listMissing(now, before).map(withoutName));
  return listMissing(before, now).filter(
    (key) => !(REPLACEABLE.test(key) && created.has(withoutName(key))),
  );
}

export const promotedSince = (before: Inventory, now: Inventory): string[] =>
  now.administrators.filter((administrator) => !before.administrators.includes(administrator));

/** Returns the objects that were created, changed or deleted. */
export const changedSince = (before: Inventory, now: Inventory): string[] =>
  Object.keys({ ...before.objects, ...now.objects }).filter((key) =>
    Object.hasOwn(before.objects, key)
      ? before.objects[key] !== now.objects[key]
      : !CREATED_ON_DEMAND.test(key),
  );
