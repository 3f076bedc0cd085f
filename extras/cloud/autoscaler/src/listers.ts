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

  const listerOf = <T extends KubeObject>(type: ResourceType<T>) => {
    const informer = factory.informer(type);
    informers.push(informer);
    return informer.lister;
  };

  const namespaces = listerOf(Namespaces);
  const listers: Listers = {
    namespace: (name) => namespaces.get(name),
    volumes: new VolumeCatalog({
      claims: listerOf(PersistentVolumeClaims),
      volumes: listerOf(PersistentVolumes),
      classes: listerOf(StorageClasses),
      csiNodes: listerOf(CSINodes),
      csiDrivers: listerOf(CSIDrivers),
      capacities: listerOf(CSIStorageCapacities),
      attachments: listerOf(VolumeAttachments),
    }),
    // Only the default topology spread constraints read these, and they affect scores, not filters.
    services: () => [],
    replicaSet: () => undefined,
    statefulSet: () => undefined,
    replicationController: () => undefined,
  };

  return { listers, informers };
}
