import type { StorageClass } from "@flotilla/api";
import { getDistribution } from "../distribution.ts";
import { NODE_PATHS } from "../node-paths.ts";
import type { AddonConfig } from "./objects.ts";

/**
 * Returns the default StorageClass. As in kind, it is named "standard", and a volume is a directory
 * on the node of the claim's first consumer. If nodes can mount loop devices, the directory holds a
 * file system of the claim's size. A default class that users install overrides it, because the
 * newest default wins.
 */
export function standardStorageClass(
  config: Pick<AddonConfig, "image" | "nodeStorage"> & Partial<Pick<AddonConfig, "spec">>,
): StorageClass {
  const { builtInAddons, ownKubelet } = getDistribution(config.spec ?? {}).capabilities;
  const storage =
    config.spec?.deniesHostAccess || !ownKubelet ? "directory" : config.nodeStorage?.kind;
  return {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: {
      name: "standard",
      annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
    },
    provisioner: "flotilla.dev/local-path",
    // Volumes are in the node's root directory, so they survive `flotilla stop` and are deleted
    // with the cluster. On hosts, `flotilla reset` removes them.
    parameters: {
      nodePath: config.spec?.multiHost ? "/var/lib/flotilla/volumes" : NODE_PATHS.volumes,
      // Parameters are immutable, so this must be an image that no upgrade replaces.
      helperImage: config.image(builtInAddons ? "kube-proxy" : "addon-controllers"),
      ...((storage === "disk" || storage === "volumes") && { fsType: "ext4" }),
    },
    reclaimPolicy: "Delete",
    volumeBindingMode: "WaitForFirstConsumer",
    allowVolumeExpansion: true,
  };
}
