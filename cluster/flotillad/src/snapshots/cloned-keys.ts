import {
  type ConfigMap,
  LOCAL_PATH_FS_TYPE,
  type Node,
  type PersistentVolume,
  type Pod,
  type Secret,
  type Service,
  type StorageClass,
} from "@flotilla/api";
import { ADDON_RECORD } from "@flotilla/cluster-spec/addons/index.ts";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { decodeObject, editObjects, getItems, getKeyPath } from "./objects.ts";

export interface Relocation {
  /** The clone's CA certificate. */
  ca: string;
  /** Whether the clone's nodes can mount volumes that have a size. */
  hasDisks: boolean;
}

/**
 * The addons that depend on the cluster's addresses and disks, by their names in `ADDON_RECORD`.
 * The clone installs its own.
 */
const HOST_ADDONS = {
  "DaemonSet.kube-proxy": "daemonsets/kube-system/kube-proxy",
  "Deployment.coredns": "deployments/kube-system/coredns",
  "Deployment.ingress": "deployments/kube-system/ingress",
  "StorageClass.standard": "storageclasses/standard",
};
/**
 * The key of the ConfigMap with the client CAs, which a clone drops. The API server would add its
 * CAs to the original cluster's CAs.
 */
const AUTHENTICATION = "configmaps/kube-system/extension-apiserver-authentication";

/** Adapts the keys of an exported snapshot to the clone. Pure. */
export function clonedKeys(exported: readonly KeyLine[], { ca, hasDisks }: Relocation): KeyLine[] {
  let keys = withoutHostAddons(exported).filter((line) => getKeyPath(line) !== AUTHENTICATION);
  const edit = <T>(prefix: string, change: (object: T) => unknown) => {
    keys = editObjects(keys, prefix, change);
  };

  edit<Pod>("pods/", ({ metadata }) =>
    metadata.annotations?.["kubernetes.io/config.mirror"] === undefined ? "keep" : "delete",
  );
  if (!hasDisks) {
    edit<PersistentVolume>("persistentvolumes/", ({ metadata }) => {
      delete metadata.annotations?.[LOCAL_PATH_FS_TYPE];
    });
    edit<StorageClass>("storageclasses/", ({ parameters }) => {
      if (parameters?.["nodePath"] !== undefined) delete parameters["fsType"];
    });
  }

  edit<Node>("minions/", ({ status }) => delete status?.addresses);
  edit<Service>("services/specs/", ({ status }) => delete status?.loadBalancer?.ingress);
  edit<ConfigMap>("configmaps/", (map) => {
    if (map.metadata.name === "kube-root-ca.crt") map.data = { "ca.crt": ca };
  });
  // The token controller fills these again.
  edit<Secret>(
    "secrets/",
    (secret) => secret.type === "kubernetes.io/service-account-token" && delete secret.data,
  );

  return keys;
}

/**
 * Removes these addons with their ReplicaSets and pods. One that a user has deleted stays in the
 * record, so it isn't installed.
 */
function withoutHostAddons(exported: readonly KeyLine[]): KeyLine[] {
  const present = Object.entries(HOST_ADDONS).filter(([, path]) =>
    exported.some((line) => getKeyPath(line) === path),
  );
  const isAddon = (line: KeyLine) => present.some(([, path]) => path === getKeyPath(line));
  const removed = new Set(exported.filter(isAddon).map((line) => decodeObject(line)?.metadata.uid));
  let keys = exported.filter((line) => !isAddon(line));
  for (const resource of ["replicasets", "controllerrevisions", "pods"]) {
    keys = editObjects(keys, `${resource}/kube-system/`, ({ metadata }) => {
      if (!getItems(metadata.ownerReferences).some(({ uid }) => removed.has(uid))) return "keep";
      removed.add(metadata.uid);
      return "delete";
    });
  }
  return editObjects<ConfigMap>(keys, `configmaps/kube-system/${ADDON_RECORD}`, ({ data }) => {
    for (const [name] of present) delete data?.[name];
  });
}
