import {
  BIND_COMPLETED,
  type CSIDriver,
  type CSINode,
  type CSIStorageCapacity,
  compareQuantity,
  matchesLabelSelector,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  parseQuantity,
  SELECTED_NODE,
  type StorageClass,
  type VolumeAttachment,
} from "../index.ts";
import type { NodeInfo } from "./node-info.ts";
import type { Reservation } from "./reservation.ts";

/** The volumes that the pod's claims will get on the chosen node. */
export interface VolumeChoice {
  /** Claims, each with the free volume that it will get. */
  bindings: readonly { claim: PersistentVolumeClaim; volume: PersistentVolume }[];
  /** Claims for which a volume must be created on this node. */
  provisions: readonly PersistentVolumeClaim[];
}

/** Read access to cached objects of one kind, such as an informer's lister. */
interface Lister<T> {
  get(name: string, namespace?: string): T | undefined;
  list(): T[];
}

export interface StorageListers {
  claims: Lister<PersistentVolumeClaim>;
  volumes: Lister<PersistentVolume>;
  classes: Lister<StorageClass>;
  csiNodes: Lister<CSINode>;
  csiDrivers: Lister<CSIDriver>;
  capacities: Lister<CSIStorageCapacity>;
  attachments: Lister<VolumeAttachment>;
}

export const isBound = ({ metadata, spec }: PersistentVolumeClaim): boolean =>
  Boolean(spec?.volumeName) && metadata.annotations?.[BIND_COMPLETED] !== undefined;

/** What the volume filters read. The scheduler extends it with reservations. */
export class VolumeCatalog {
  protected readonly listers: StorageListers;

  constructor(listers: StorageListers) {
    this.listers = listers;
  }

  claim = (namespace: string, name: string): PersistentVolumeClaim | undefined =>
    this.listers.claims.get(name, namespace);
  volume = (name: string): PersistentVolume | undefined => this.listers.volumes.get(name);
  storageClass = (name: string): StorageClass | undefined => this.listers.classes.get(name);
  csiNode = (name: string): CSINode | undefined => this.listers.csiNodes.get(name);
  attachments = (): VolumeAttachment[] => this.listers.attachments.list();

  /**
   * Returns whether the driver has the capacity to provision a volume of this size for the node.
   * True for drivers that don't report their capacity, which is most of them.
   */
  hasCapacity(storageClass: StorageClass, size: string, node: Node): boolean {
    if (!this.listers.csiDrivers.get(storageClass.provisioner)?.spec?.storageCapacity) return true;
    const fits = (max: string | undefined) =>
      max !== undefined && compareQuantity(parseQuantity(max), parseQuantity(size)) >= 0;
    return this.listers.capacities
      .list()
      .some(
        ({ storageClassName, nodeTopology, capacity, maximumVolumeSize }) =>
          storageClassName === storageClass.metadata.name &&
          nodeTopology !== undefined &&
          matchesLabelSelector(nodeTopology, node.metadata.labels) &&
          fits(maximumVolumeSize ?? capacity),
      );
  }

  /** Returns the volumes that the claim may get. */
  volumesFor(_claim: PersistentVolumeClaim): PersistentVolume[] {
    return this.listers.volumes.list();
  }

  /** Returns the node for which the claim's volume is being created. */
  findSelectedNode(claim: PersistentVolumeClaim): string | undefined {
    return claim.metadata.annotations?.[SELECTED_NODE];
  }

  /**
   * Reserves the volumes for the node. A simulation binds nothing, and doesn't have this method.
   */
  reserve?(choice: VolumeChoice, pod: Pod, node: NodeInfo): Reservation;
}
