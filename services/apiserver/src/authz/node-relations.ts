import {
  isMirrorPod,
  listConfigMapNames,
  listSecretNames,
  type PersistentVolume,
  type Pod,
} from "@flotilla/api";
import { cachedObject, cachedObjects } from "../storage/cached.ts";
import type { EtcdStore } from "../storage/etcd-store.ts";
import { resourcePrefix } from "../storage/keys.ts";
import type { Change } from "../storage/watch-cache.ts";

/** Kinds whose objects can be related to a node. */
export type Kind =
  | "pods"
  | "secrets"
  | "configmaps"
  | "persistentvolumeclaims"
  | "persistentvolumes"
  | "volumeattachments"
  | "serviceaccounts"
  | "resourceclaims"
  | "resourceslices";

/**
 * Determines whether an object is related to a node: as one of its pods, or because one of its pods
 * refers to it. It reads the caches, whereas upstream maintains a graph.
 */
export class NodeRelations {
  private readonly store: Pick<EtcdStore, "cache">;
  /**
   * Maps each node to the keys of its pods. It is built on first use, then updated from cache
   * events.
   */
  private podsOf: Map<string, Set<string>> | undefined;

  constructor(store: Pick<EtcdStore, "cache">) {
    this.store = store;
  }

  has(node: string, kind: Kind, namespace: string, name: string): boolean {
    switch (kind) {
      case "pods":
        return (
          this.index()
            .get(node)
            ?.has(resourcePrefix("pods", namespace) + name) === true
        );
      case "persistentvolumes":
        return this.mounts(node, name);
      case "volumeattachments":
      case "resourceslices":
        return cachedObject(this.store, kind, "", name)?.spec?.nodeName === node;
      case "secrets":
        return this.uses(node, kind, namespace, name) || this.volumesUse(node, namespace, name);
      default:
        return this.uses(node, kind, namespace, name);
    }
  }

  private uses(node: string, kind: Referred, namespace: string, name: string): boolean {
    const cache = this.store.cache("pods");
    for (const key of this.index().get(node) ?? []) {
      const entry = cache.get(key);
      if (entry && entry.namespace === namespace && refersTo(entry.object as Pod, kind, name)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a claim of one of the node's pods is bound to the volume. */
  private mounts(node: string, volume: string): boolean {
    const claim = cachedObject(this.store, "persistentvolumes", "", volume)?.spec?.claimRef;
    if (!claim?.name || !claim.namespace) return false;
    return this.uses(node, "persistentvolumeclaims", claim.namespace, claim.name);
  }

  /** Returns whether the kubelet needs this Secret for a volume that it mounts. */
  private volumesUse(node: string, namespace: string, name: string): boolean {
    return cachedObjects(this.store, "persistentvolumes").some(
      (volume) =>
        secretsOfVolume(volume).some(
          (secret) => secret.name === name && secret.namespace === namespace,
        ) && this.mounts(node, volume.metadata.name),
    );
  }

  private index(): Map<string, Set<string>> {
    if (this.podsOf) return this.podsOf;
    const podsOf = new Map<string, Set<string>>();
    this.podsOf = podsOf;
    const add = (key: string, node: string | undefined) => {
      if (!node) return;
      const set = podsOf.get(node);
      if (set) {
        set.add(key);
      } else {
        podsOf.set(node, new Set([key]));
      }
    };
    const drop = (key: string, node: string | undefined) => {
      const set = node === undefined ? undefined : podsOf.get(node);
      // Nodes without pods are removed. Otherwise the names of all nodes that ever existed would
      // stay in memory.
      if (node !== undefined && set?.delete(key) && set.size === 0) podsOf.delete(node);
    };
    const cache = this.store.cache("pods");
    for (const entry of cache.scan(resourcePrefix("pods"))) {
      add(entry.key, getNodeName(entry.object));
    }
    cache.subscribe(cache.lastRevision, ({ type, entry, previous }: Change) => {
      drop(entry.key, previous && getNodeName(previous.object));
      if (type !== "DELETED") add(entry.key, getNodeName(entry.object));
    });
    return podsOf;
  }
}

const getNodeName = (object: object): string | undefined => (object as Pod).spec?.nodeName;

type Referred =
  "secrets" | "configmaps" | "persistentvolumeclaims" | "serviceaccounts" | "resourceclaims";

/**
 * Returns whether the pod refers to this secret, config map, claim or service account anywhere in
 * its spec.
 */
export function refersTo(pod: Pod, kind: Referred, name: string): boolean {
  const { spec } = pod;
  // Mirror pods give a node no access, since the node creates them itself.
  if (!spec || isMirrorPod(pod)) return false;
  switch (kind) {
    case "serviceaccounts":
      return spec.serviceAccountName === name;
    case "secrets":
      return listSecretNames(spec).includes(name);
    case "configmaps":
      return listConfigMapNames(spec).includes(name);
    case "persistentvolumeclaims":
      return listClaimNames(pod).includes(name);
    case "resourceclaims":
      return listDeviceClaimNames(pod).includes(name);
  }
}

/**
 * Returns the Secrets that kubelets need for a volume. A CSI driver's other Secrets are only for
 * its controller. A reference without a namespace means the namespace of the claim.
 */
function secretsOfVolume({
  spec,
}: PersistentVolume): { name?: string | undefined; namespace?: string | undefined }[] {
  if (!spec) return [];
  const claimNamespace = spec.claimRef?.namespace;
  const { azureFile, csi } = spec;
  const references = [spec.cephfs, spec.flexVolume, spec.rbd, spec.scaleIO, spec.iscsi].map(
    (source) => source?.secretRef,
  );
  return [
    { name: azureFile?.secretName, namespace: azureFile?.secretNamespace || claimNamespace },
    ...references.map((secret) => ({
      name: secret?.name,
      namespace: secret?.namespace || claimNamespace,
    })),
    ...[spec.cinder?.secretRef, spec.storageos?.secretRef],
    ...[csi?.nodePublishSecretRef, csi?.nodeStageSecretRef, csi?.nodeExpandSecretRef],
  ].filter((secret) => secret?.name) as { name: string; namespace?: string }[];
}

/**
 * Returns the names of the pod's claims. A generic ephemeral volume has a claim with the name
 * POD-VOLUME.
 */
function listClaimNames({ metadata, spec }: Pod): (string | undefined)[] {
  return (spec.volumes ?? []).map(({ name, persistentVolumeClaim, ephemeral }) =>
    ephemeral ? `${metadata.name}-${name}` : persistentVolumeClaim?.claimName,
  );
}

/**
 * Returns the names of the pod's claims to devices. The status has the names of those that were
 * created for it.
 */
function listDeviceClaimNames({ spec, status }: Pod): (string | undefined)[] {
  const created = new Map(
    (status?.resourceClaimStatuses ?? []).map((claim) => [claim.name, claim.resourceClaimName]),
  );
  const named = (spec.resourceClaims ?? []).map(
    ({ name, resourceClaimName }) => resourceClaimName ?? created.get(name),
  );
  return [...named, status?.extendedResourceClaimStatus?.resourceClaimName];
}
