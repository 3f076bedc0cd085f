import {
  BIND_COMPLETED,
  type CSIDriver,
  type CSINode,
  type CSIStorageCapacity,
  compareQuantity,
  isReachableFrom,
  matchesLabelSelector,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  parseQuantity,
  reserveFor,
  SELECTED_NODE,
  type StorageClass,
  type VolumeAttachment,
} from "@flotilla/api";
import { type Clock, sleep } from "@flotilla/base";
import type { ApiClient, Lister } from "@flotilla/client";
import type { NodeInfo } from "../node-info.ts";
import type { Reservation } from "../reservation.ts";

/** Upstream's default of --bind-timeout-seconds. Creating a disk in a cloud can take several minutes. */
const BIND_LIMIT_MS = 600_000;
const LOOK_AGAIN_MS = 1_000;

/** The volumes that the pod's claims will get on the chosen node. */
export interface VolumeChoice {
  /** Claims, each with the free volume that it will get. */
  bindings: readonly { claim: PersistentVolumeClaim; volume: PersistentVolume }[];
  /** Claims for which a volume must be created on this node. */
  provisions: readonly PersistentVolumeClaim[];
}

export interface VolumeListers {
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

const claimKey = ({ metadata }: PersistentVolumeClaim): string => metadata.uid ?? `${metadata.namespace}/${metadata.name}`;

/**
 * Gives access to claims and volumes, including reservations of earlier decisions whose bindings are still being written.
 * Invariant: until `commit` has ended, a volume is reserved for one claim, and a claim for one node.
 */
export class VolumeBook {
  readonly taken = new Set<string>();
  private readonly nodes = new Map<string, string>();
  private readonly ports: { client: ApiClient; clock: Clock };
  private readonly listers: VolumeListers;
  private waiting: AbortController[] = [];

  constructor(ports: { client: ApiClient; clock: Clock }, listers: VolumeListers) {
    this.ports = ports;
    this.listers = listers;
  }

  claim = (namespace: string, name: string): PersistentVolumeClaim | undefined => this.listers.claims.get(name, namespace);
  volume = (name: string): PersistentVolume | undefined => this.listers.volumes.get(name);
  volumes = (): PersistentVolume[] => this.listers.volumes.list();
  storageClass = (name: string): StorageClass | undefined => this.listers.classes.get(name);
  csiNode = (name: string): CSINode | undefined => this.listers.csiNodes.get(name);
  attachments = (): VolumeAttachment[] => this.listers.attachments.list();

  /**
   * Whether the driver can create a volume of this size for the node. Most drivers don't report their capacity, in which case the
   * answer is true.
   */
  hasRoom(storageClass: StorageClass, size: string, node: Node): boolean {
    if (!this.listers.csiDrivers.get(storageClass.provisioner)?.spec?.storageCapacity) return true;
    const fits = (most: string | undefined) => most !== undefined && compareQuantity(parseQuantity(most), parseQuantity(size)) >= 0;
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

  /** Returns the node for which the claim's volume is being created. */
  nodeOf(claim: PersistentVolumeClaim): string | undefined {
    return this.nodes.get(claimKey(claim)) ?? claim.metadata.annotations?.[SELECTED_NODE];
  }

  /** Must be called after a claim or volume has changed, so that commits in progress check their claims again. */
  changed(): void {
    const waiting = this.waiting;
    this.waiting = [];
    for (const wake of waiting) wake.abort();
  }

  /** Reserves the volumes for the node. `commit` then writes the bindings, or releases the reservation and rejects. */
  reserve(choice: VolumeChoice, node: NodeInfo): Reservation {
    for (const { volume } of choice.bindings) this.taken.add(volume.metadata.name!);
    for (const claim of choice.provisions) this.nodes.set(claimKey(claim), node.name);
    const release = () => {
      for (const { volume } of choice.bindings) this.taken.delete(volume.metadata.name!);
      for (const claim of choice.provisions) this.nodes.delete(claimKey(claim));
    };
    return { commit: (signal) => this.commit(choice, node, signal).finally(release), release };
  }

  private async commit({ bindings, provisions }: VolumeChoice, node: NodeInfo, signal: AbortSignal): Promise<void> {
    const { client, clock } = this.ports;
    for (const { claim, volume } of bindings) {
      const reserved = reserveFor(volume, claim);
      if (reserved !== volume) await client.update(PersistentVolumes, reserved);
    }
    for (const claim of provisions) {
      if (claim.metadata.annotations?.[SELECTED_NODE] === node.name) continue;
      const annotations = { ...claim.metadata.annotations, [SELECTED_NODE]: node.name };
      await client.update(PersistentVolumeClaims, { ...claim, metadata: { ...claim.metadata, annotations } });
    }
    const end_ms = clock.monotonic() + BIND_LIMIT_MS;
    const written = new Set<string>();
    const claims = [...bindings.map(({ claim }) => claim), ...provisions];
    while (!claims.every((claim) => this.isDone(claim, node, written))) {
      if (clock.monotonic() >= end_ms) throw new Error("binding volumes: context deadline exceeded");
      const wake = new AbortController();
      this.waiting.push(wake);
      await sleep(clock, LOOK_AGAIN_MS, wake.signal, signal);
      signal.throwIfAborted();
    }
  }

  /** @throws Error if the claim can no longer be bound for this node, so that the pod needs a new decision */
  private isDone(known: PersistentVolumeClaim, node: NodeInfo, written: Set<string>): boolean {
    const { name, namespace, uid } = known.metadata;
    const claim = this.claim(namespace!, name!);
    if (claim?.metadata.uid !== uid) throw new Error(`binding volumes: persistentvolumeclaim "${name}" not found`);
    if (isBound(claim!)) {
      const volume = this.volume(claim!.spec!.volumeName!);
      if (!volume) return false;
      if (isReachableFrom(volume, node.node)) return true;
      throw new Error(
        `binding volumes: pv "${volume.metadata.name}" node affinity doesn't match node "${node.name}": no matching NodeSelectorTerms`,
      );
    }
    if (!this.nodes.has(claimKey(known))) return false;
    // A provisioner that gives up removes the annotation. This can only be recognized if our cache has shown the annotation
    // before.
    if (claim!.metadata.annotations?.[SELECTED_NODE] === node.name) written.add(uid!);
    else if (written.has(uid!)) throw new Error(`binding volumes: provisioning failed for PVC "${name}"`);
    return false;
  }
}
