import {
  CSIDrivers,
  CSINodes,
  CSIStorageCapacities,
  type KubeObject,
  Namespaces,
  PersistentVolumeClaims,
  PersistentVolumes,
  type ResourceType,
  StorageClasses,
  VolumeAttachments,
} from "@flotilla/api";
import { type Listers, VolumeCatalog } from "@flotilla/api/scheduling/index.ts";
import type { InformerFactory, InformerSync } from "@flotilla/client";

/**
 * Returns what the scheduler's filters read besides nodes and pods, and the informers that must
 * have synced first.
 */
export function createListers(factory: InformerFactory): {
  listers: Listers;
  informers: InformerSync[];
} {
  const informers: InformerSync[] = [];

  const getLister = <T extends KubeObject>(type: ResourceType<T>) => {
    const informer = factory.informer(type);
    informers.push(informer);
    return informer.lister;
  };

  const namespaces = getLister(Namespaces);
  const listers: Listers = {
    namespace: (name) => namespaces.get(name),
    volumes: new VolumeCatalog({
      claims: getLister(PersistentVolumeClaims),
      volumes: getLister(PersistentVolumes),
      classes: getLister(StorageClasses),
      csiNodes: getLister(CSINodes),
      csiDrivers: getLister(CSIDrivers),
      capacities: getLister(CSIStorageCapacities),
      attachments: getLister(VolumeAttachments),
    }),
    // Only the default topology spread constraints read these, and they affect scores, not filters.
    services: () => [],
    replicaSet: () => undefined,
    statefulSet: () => undefined,
    replicationController: () => undefined,
  };

  return { listers, informers };
}
