import { templateHash } from "@flotilla/controller";
import type { ObjectReference } from "@flotilla/federation-api";

const WORKS_PREFIX = "karmada-es-";

/** Returns the namespace with the Works for a cluster. */
export const worksNamespace = (cluster: string): string => WORKS_PREFIX + cluster;

/** Returns the cluster for which a namespace has Works, or undefined if it is another namespace. */
export const clusterOfWorks = (namespace: string | undefined): string | undefined =>
  namespace?.startsWith(WORKS_PREFIX) ? namespace.slice(WORKS_PREFIX.length) : undefined;

/**
 * Returns whether a namespace is a system namespace of Kubernetes or the federation. Its objects
 * aren't propagated.
 */
export const isReserved = (namespace: string): boolean =>
  /^(kube-|karmada-system$|karmada-cluster$)/.test(namespace) ||
  clusterOfWorks(namespace) !== undefined;

/**
 * Converts a name to lower case, and replaces each ":" with ".". Names of RBAC objects may contain
 * ":", but other names must not.
 */
const sanitize = (name: string): string => name.replaceAll(":", ".").toLowerCase();

/** Returns the name of the ResourceBinding for an object, such as "web-deployment". */
export const bindingName = ({ kind, name }: ObjectReference): string =>
  `${sanitize(name)}-${kind.toLowerCase()}`;

/**
 * Returns the name of an object's Works. It contains a hash, because Works for objects from all
 * namespaces share one namespace.
 */
export const workName = ({ kind, name, namespace = "" }: ObjectReference): string =>
  `${sanitize(name)}-${templateHash([namespace, kind, name])}`;

/** The label that marks an object in a member as belonging to the federation. */
export const MANAGED = { label: "karmada.io/managed", value: "true" };
/** The annotations of an object in a member that name the Work that it comes from. */
export const WORK_NAMESPACE = "work.karmada.io/namespace";
export const WORK_NAME = "work.karmada.io/name";
/** Marks an object in a member that the federation has created rather than adopted. */
export const CREATED = "federation.flotilla.dev/created";
/** The key under which an object in a member records the generation of its resource template. */
export const TEMPLATE_GENERATION = "resourcetemplate.karmada.io/generation";
/** The keys under which a ResourceBinding records the policy that claimed the object. */
export const POLICY_NAME = "propagationpolicy.karmada.io/name";
export const POLICY_NAMESPACE = "propagationpolicy.karmada.io/namespace";
export const CLUSTER_POLICY_NAME = "clusterpropagationpolicy.karmada.io/name";
/**
 * The annotation in which a ResourceBinding records, as JSON, the placement by which its clusters
 * were chosen.
 */
export const APPLIED_PLACEMENT = "policy.karmada.io/applied-placement";
/** The annotations of a Work that name the ResourceBinding that it comes from. */
export const BINDING_NAMESPACE = "resourcebinding.karmada.io/namespace";
export const BINDING_NAME = "resourcebinding.karmada.io/name";
/** The finalizer of a Work, which is removed once the object is deleted from the member. */
export const WORK_FINALIZER = "karmada.io/execution-controller";
/** The finalizer of a Cluster, which is removed once the federation has left the cluster. */
export const CLUSTER_FINALIZER = "karmada.io/cluster-controller";
