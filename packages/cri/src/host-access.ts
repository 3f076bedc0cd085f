// What the kubelet, the process runtime and flotillad agree on for a node whose pods may not access
// the host.

/** Begins every refusal, so that flotillad can recognize them in events. */
export const HOST_ACCESS_DENIED = "this cluster denies access to its host";

/** The contents of the runtime's --host-access-policy file. Whatever it doesn't list is denied. */
export interface HostAccessPolicy {
  /**
   * The kubelet's directory of pods. A container may mount what is in its own pod's subdirectory.
   */
  podsDir: string;
  /** Has a subdirectory for each provisioned volume. */
  volumesDir: string;
  addons: AddonContainer[];
}

/** A container that may run in an image whose root directory is the host's. */
export interface AddonContainer {
  image: string;
  args: string[];
  env: Record<string, string>;
  privileged: boolean;
}

/**
 * Returns whether a pod comes from a manifest on the node. Its UID is then a hash, whereas the API
 * server assigns UUIDs. Annotations can't tell, because any client can set them.
 */
export const isStaticPodUid = (uid: string): boolean => /^[0-9a-f]{32}$/.test(uid);

/**
 * Returns whether a path names a directory that is directly in `volumesDir`. Anything deeper could
 * be a symlink that a pod has created.
 */
export const isVolumeDirectory = (volumesDir: string, path: string): boolean =>
  path.startsWith(`${volumesDir}/`) && /^\w[-.\w]*$/.test(path.slice(volumesDir.length + 1));
