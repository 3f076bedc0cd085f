/** Says that the binding of a claim is complete. */
export const BIND_COMPLETED = "pv.kubernetes.io/bind-completed";
/** Says that the controller chose the volume, and not a person. Such a binding may be taken back. */
export const BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";
/** The scheduler writes the node here for which a volume has to be provisioned. */
export const SELECTED_NODE = "volume.kubernetes.io/selected-node";
/** Names the provisioner that made a volume and has to remove it. */
export const PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";
/** Name the provisioner that has to make a claim's volume. Provisioners from before 1.23 read the second one. */
export const STORAGE_PROVISIONER = ["volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner"] as const;
export const BETA_STORAGE_CLASS = "volume.beta.kubernetes.io/storage-class";
/** The provisioner of classes whose volumes are made by hand. */
export const NO_PROVISIONER = "kubernetes.io/no-provisioner";
/** The finalizer that keeps a deleted claim as long as pods use it. */
export const CLAIM_FINALIZER = "kubernetes.io/pvc-protection";
