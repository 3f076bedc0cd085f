import type { StorageClass } from "@flotilla/api";
import type { AddonFacts } from "./objects.ts";

/**
 * The default StorageClass. As with kind it is named "standard", and a volume is a folder on the node of the first pod that
 * uses the claim. If users install a default class of their own, it takes this one's place, because the newest default counts.
 */
export function standardStorageClass(facts: Pick<AddonFacts, "machines" | "image"> & Partial<Pick<AddonFacts, "spec">>): StorageClass {
  return {
    metadata: { name: "standard", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    provisioner: "flotilla.dev/local-path",
    // Volumes are in the machine's root folder, so they survive `flotilla stop` and are removed with the cluster. On hosts, `flotilla reset` removes them.
    parameters: {
      nodePath: facts.spec?.onHosts ? "/var/lib/flotilla/volumes" : `${facts.machines}/$(NODE_NAME)/var/lib/volumes`,
      helperImage: facts.image("kube-proxy"),
    },
    reclaimPolicy: "Delete",
    volumeBindingMode: "WaitForFirstConsumer",
    allowVolumeExpansion: true,
  };
}
