import type * as k8s from "@kubernetes/client-node";

/**
 * The JSON form of a model in client-node: times are RFC 3339 strings, and names that are keywords
 * have no "_" before them.
 */
export type Wire<T> = T extends Date
  ? string
  : T extends (infer U)[]
    ? Wire<U>[]
    : T extends object
      ? {
          [K in keyof T as K extends `_${infer Keyword}` ? Keyword : K]: K extends LongField
            ? T[K] | Int64
            : Wire<T[K]>;
        }
      : T;

/**
 * A 64-bit integer. Beyond 2^53 it is a bigint, on which `+` with a number and Math.min throw, so
 * convert it with `Number(…)` for arithmetic.
 */
export type Int64 = number | bigint;

/** The fields of this type in which users can store any number. */
type LongField =
  | "activeDeadlineSeconds"
  | "deletionGracePeriodSeconds"
  | "generation"
  | "nodeAllocatableUpdatePeriodSeconds"
  | "observedGeneration"
  | "resourceSliceCount"
  | "revision"
  | "seconds"
  | "sizeBytes"
  | "startingDeadlineSeconds"
  | "terminationGracePeriodSeconds"
  | "tolerationSeconds";

export type Obj<T> = Wire<T> & { apiVersion?: string; kind?: string; metadata: ObjectMeta };

/**
 * The type of a namespaced kind. `_namespaced` is never set. It tells `Stored` that such objects
 * have a namespace.
 */
export type Namespaced<T> = T & { readonly _namespaced?: true };

/**
 * The type of a kind whose objects are invalid without a spec. The API server's decoder adds an
 * empty one, as Go does.
 */
export type WithSpec<T extends { spec?: unknown }> = T & { spec: NonNullable<T["spec"]> };

/**
 * An object that has an identity: a name, a uid and, if its kind is `Namespaced`, a namespace.
 * Besides stored objects, these are the objects that validating admission sees and the kubelet's
 * static pods.
 */
export type Identified<T = KubeObject> = T & {
  metadata: ObjectMeta & { name: string; uid: string };
} & NamespaceOf<T>;

/**
 * An object that the API server has stored. Clients, informers and listers return this type. Write
 * requests take the plain `T`.
 */
export type Stored<T = KubeObject> = Identified<T> & {
  metadata: { resourceVersion: string; creationTimestamp: string };
};

type NamespaceOf<T> =
  Required<T> extends { _namespaced: true } ? { metadata: { namespace: string } } : unknown;

export type ObjectMeta = Wire<k8s.V1ObjectMeta>;
export type OwnerReference = Wire<k8s.V1OwnerReference>;
export type LabelSelector = Wire<k8s.V1LabelSelector>;

/**
 * An object of any kind, for code that works on all kinds (storage, garbage collection,
 * namespaces).
 */
export interface KubeObject {
  apiVersion?: string;
  kind?: string;
  metadata: ObjectMeta;
  [field: string]: unknown;
}
