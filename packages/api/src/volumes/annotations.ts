/** Marks a claim's binding as complete. */
export const BIND_COMPLETED = "pv.kubernetes.io/bind-completed";
/** Marks a binding as made by the controller, not by a user. Such a binding may be undone. */
export const BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";
/** Set by the scheduler to the node for which the volume must be provisioned. */
export const SELECTED_NODE = "volume.kubernetes.io/selected-node";
/** The provisioner that created a volume and must delete it. */
export const PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";
/**
 * The annotation on a hostPath volume of Flotilla's local-path provisioner whose directory holds a
 * file system of its own. The value is the type of the file system, which has the size of the
 * volume.
 */
export const LOCAL_PATH_FS_TYPE = "flotilla.dev/fs-type";
/**
 * The provisioner that must create a claim's volume. Provisioners from before 1.23 read the second
 * annotation.
 */
export const STORAGE_PROVISIONER = [
  "volume.kubernetes.io/storage-provisioner",
  "volume.beta.kubernetes.io/storage-provisioner",
] as const;
export const BETA_STORAGE_CLASS = "volume.beta.kubernetes.io/storage-class";
/** The provisioner of classes whose volumes are statically provisioned. */
export const NO_PROVISIONER = "kubernetes.io/no-provisioner";
/** The finalizer that keeps a deleted claim as long as pods use it. */
export const CLAIM_FINALIZER = "kubernetes.io/pvc-protection";
