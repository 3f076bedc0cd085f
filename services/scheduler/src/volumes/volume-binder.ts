import {
  isReachableFrom,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  type Pod,
  reserveFor,
  SELECTED_NODE,
} from "@flotilla/api";
import type { NodeInfo, Reservation } from "@flotilla/api/scheduling/index.ts";
import {
  isBound,
  type StorageListers,
  VolumeCatalog,
  type VolumeChoice,
} from "@flotilla/api/scheduling/index.ts";
import { type Clock, sleep } from "@flotilla/base";
import type { ApiClient, Lister } from "@flotilla/client";

/**
 * Upstream's default of --bind-timeout-seconds. Creating a disk in a cloud can take several
 * minutes.
 */
const BIND_TIMEOUT_MS = 600_000;
const POLL_INTERVAL_MS = 1_000;

export interface VolumeListers extends StorageListers {
  pods: Lister<Pod>;
  nodes: Lister<Node>;
}

const claimKey = ({ metadata }: PersistentVolumeClaim): string =>
  metadata.uid ?? `${metadata.namespace}/${metadata.name}`;

/**
 * Reserves and binds volumes for pods. It is an AssumeCache for claims and volumes: it includes
 * reservations of earlier scheduling cycles whose bindings are still being written. Invariant:
 * until `commit` has finished, a volume is reserved for one claim, and a claim for one node.
 */
export class VolumeBinder extends VolumeCatalog {
  /** Maps the name of each reserved volume to the key of its claim. */
  private readonly taken = new Map<PersistentVolume["metadata"]["name"], string>();
  private readonly nodes = new Map<string, string>();
  private readonly deps: { client: ApiClient; clock: Clock };
  protected override readonly listers: VolumeListers;
  private waiting: AbortController[] = [];

  constructor(deps: { client: ApiClient; clock: Clock }, listers: VolumeListers) {
    super(listers);
    this.deps = deps;
    this.listers = listers;
  }

  /**
   * Returns the volumes that the claim may get. If another pod with this claim has reserved one, it
   * is the only one.
   */
  override volumesFor(claim: PersistentVolumeClaim): PersistentVolume[] {
    const all = super.volumesFor(claim);
    const assumed = all.find(({ metadata }) => this.taken.get(metadata.name) === claimKey(claim));
    return assumed ? [assumed] : all.filter(({ metadata }) => !this.taken.has(metadata.name));
  }

  /** Returns the node for which the claim's volume is being created. */
  override findSelectedNode(claim: PersistentVolumeClaim): string | undefined {
    return this.nodes.get(claimKey(claim)) ?? super.findSelectedNode(claim);
  }

  /**
   * Wakes the commits that are waiting. Must be called after a claim or volume has changed, so that
   * commits in progress check their claims again.
   */
  changed(): void {
    const waiting = this.waiting;
    this.waiting = [];
    for (const wake of waiting) wake.abort();
  }

  /**
   * Reserves the volumes for the node. `commit` then writes the bindings, or releases the
   * reservation and rejects.
   */
  override reserve(choice: VolumeChoice, pod: Pod, node: NodeInfo): Reservation {
    for (const { claim, volume } of choice.bindings) {
      this.taken.set(volume.metadata.name, claimKey(claim));
    }
    for (const claim of choice.provisions) this.nodes.set(claimKey(claim), node.name);
    const release = () => {
      for (const { volume } of choice.bindings) this.taken.delete(volume.metadata.name);
      for (const claim of choice.provisions) this.nodes.delete(claimKey(claim));
    };
    return { commit: (signal) => this.commit(choice, pod, node, signal).finally(release), release };
  }

  private async commit(
    choice: VolumeChoice,
    pod: Pod,
    node: NodeInfo,
    signal: AbortSignal,
  ): Promise<void> {
    const { bindings, provisions } = choice;
    const { client, clock } = this.deps;
    for (const { claim, volume } of bindings) {
      const reserved = reserveFor(volume, claim);
      if (reserved !== volume) await client.update(PersistentVolumes, reserved);
    }
    for (const claim of provisions) {
      if (claim.metadata.annotations?.[SELECTED_NODE] === node.name) continue;
      const annotations = { ...claim.metadata.annotations, [SELECTED_NODE]: node.name };
      await client.update(PersistentVolumeClaims, {
        ...claim,
        metadata: { ...claim.metadata, annotations },
      });
    }
    const endMs = clock.monotonic() + BIND_TIMEOUT_MS;
    while (!this.isDone(choice, pod, node)) {
      if (clock.monotonic() >= endMs) throw bindingError("context deadline exceeded");
      const wake = new AbortController();
      this.waiting.push(wake);
      await sleep(clock, POLL_INTERVAL_MS, wake.signal, signal);
      signal.throwIfAborted();
    }
  }

  /**
   * Returns whether the binding has completed.
   * @throws Error if the binding can no longer succeed, so that the pod must be rescheduled
   */
  private isDone(
    { bindings, provisions }: VolumeChoice,
    { metadata }: Pod,
    { name }: NodeInfo,
  ): boolean {
    const node = this.listers.nodes.get(name);
    if (!node) throw bindingError(`failed to get node "${name}": node "${name}" not found`);
    if (this.listers.pods.get(metadata.name!, metadata.namespace)?.metadata.uid !== metadata.uid) {
      throw bindingError(`pod does not exist any more: pod "${metadata.name}" not found`);
    }
    return (
      bindings.every(({ claim, volume }) =>
        this.isBoundFor(claim, node, () => this.checkReserved(volume)),
      ) &&
      provisions.every((claim) =>
        this.isBoundFor(claim, node, (current) => checkSelected(claim, current, name)),
      )
    );
  }

  /**
   * Returns whether a claim is bound.
   * @param checkUnbound throws if the claim, which isn't bound yet, will not be bound either
   */
  private isBoundFor(
    known: PersistentVolumeClaim,
    node: Node,
    checkUnbound: (current: PersistentVolumeClaim) => void,
  ): boolean {
    const { name, namespace, uid } = known.metadata;
    const claim = this.claim(namespace!, name!);
    if (!claim || claim.metadata.uid !== uid) {
      throw bindingError(`persistentvolumeclaim "${name}" not found`);
    }
    if (!isBound(claim)) {
      checkUnbound(claim);
      return false;
    }
    const volume = this.volume(claim.spec.volumeName!);
    if (!volume) return false;
    if (isReachableFrom(volume, node)) return true;
    throw bindingError(
      `pv "${volume.metadata.name}" node affinity doesn't match node "${node.metadata.name}": no matching NodeSelectorTerms`,
    );
  }

  private checkReserved(known: PersistentVolume): void {
    const { name } = known.metadata;
    const volume = this.volume(name!);
    if (!volume) {
      throw bindingError(`failed to check binding: persistentvolumes "${name}" not found`);
    }
    if (isNewer(volume, known) && !volume.spec?.claimRef?.uid) {
      throw bindingError(`ClaimRef got reset for pv "${name}"`);
    }
  }
}

/**
 * Checks that the claim still selects the node. A provisioner that gives up removes the annotation
 * with the node.
 */
function checkSelected(
  known: PersistentVolumeClaim,
  claim: PersistentVolumeClaim,
  nodeName: string,
): void {
  if (isNewer(claim, known) && claim.metadata.annotations?.[SELECTED_NODE] !== nodeName) {
    throw bindingError(`provisioning failed for PVC "${claim.metadata.name}"`);
  }
}

/**
 * Returns whether the cache has caught up with our update of `known`. That update had to follow it
 * directly, so any other version will do.
 */
const isNewer = (cached: PersistentVolume | PersistentVolumeClaim, known: typeof cached): boolean =>
  cached.metadata.resourceVersion !== known.metadata.resourceVersion;

const bindingError = (why: string): Error => new Error(`binding volumes: ${why}`);
