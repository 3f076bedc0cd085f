import {
  BIND_COMPLETED,
  BOUND_BY_CONTROLLER,
  canonicalQuantity,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  reserveFor,
  STORAGE_PROVISIONER,
  type Stored,
} from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { type MutationCache, semanticEqual } from "@flotilla/controller";
import { withoutClaim } from "./volume-plan.ts";

type ClaimStatus = NonNullable<PersistentVolumeClaim["status"]>;

/**
 * A resizer writes the earlier size here while the volume has grown and its file system has not.
 */
const PRE_RESIZE_CAPACITY = "volume.alpha.kubernetes.io/pre-resize-capacity";

/**
 * Writes bindings. Each write contains the object's resourceVersion, so a decision based on stale
 * data fails with a conflict and is retried. All steps are idempotent.
 */
export class BindingWriter {
  private readonly client: ApiClient;
  private readonly volumes: MutationCache<PersistentVolume>;
  private readonly claims: MutationCache<PersistentVolumeClaim>;

  constructor(
    client: ApiClient,
    volumes: MutationCache<PersistentVolume>,
    claims: MutationCache<PersistentVolumeClaim>,
  ) {
    this.client = client;
    this.volumes = volumes;
    this.claims = claims;
  }

  /**
   * Writes the volume before the claim. If the process crashes in between, the volume is reserved,
   * and the next reconciliation completes the binding.
   */
  async bind(claim: PersistentVolumeClaim, volume: Stored<PersistentVolume>): Promise<void> {
    const reserved = reserveFor(volume, claim);
    const owned = reserved === volume ? volume : await this.updateVolume(reserved);
    await this.setPhase(owned, "Bound");
    const bound = await this.nameVolume(claim, volume.metadata.name);
    await this.setClaimStatus(bound, "Bound", volume);
  }

  async unbind(volume: PersistentVolume): Promise<void> {
    await this.setPhase(await this.updateVolume(withoutClaim(volume)), "Available");
  }

  async setPhase(volume: PersistentVolume, phase: string, message?: string): Promise<boolean> {
    if (volume.status?.phase === phase) return false;
    const status = { ...volume.status, phase, message };
    this.volumes.mutation(await this.client.updateStatus(PersistentVolumes, { ...volume, status }));
    return true;
  }

  /**
   * Writes a claim's status.
   * @param volume the volume to which the claim is bound; its size and access modes are copied to
   *   the claim
   */
  async setClaimStatus(
    claim: PersistentVolumeClaim,
    phase: string,
    volume?: PersistentVolume,
  ): Promise<boolean> {
    const { accessModes: _, capacity, ...rest } = claim.status ?? {};
    const status: ClaimStatus = { ...rest, phase };
    if (volume) {
      status.accessModes = volume.spec?.accessModes;
      // After binding, the claim's size only changes through an expansion.
      const isNew = claim.status?.phase !== phase;
      status.capacity = isNew ? usableCapacity(volume) : capacity;
      // The class is only set on binding. Later, the driver reports when the volume has another
      // class.
      const attributes = volume.spec?.volumeAttributesClassName;
      if (isNew && attributes) status.currentVolumeAttributesClassName = attributes;
    }
    if (semanticEqual(status, claim.status)) return false;
    this.claims.mutation(
      await this.client.updateStatus(PersistentVolumeClaims, { ...claim, status }),
    );
    return true;
  }

  async assignClass(claim: PersistentVolumeClaim, storageClassName: string): Promise<void> {
    await this.updateClaim({ ...claim, spec: { ...claim.spec, storageClassName } });
  }

  async nameProvisioner(claim: PersistentVolumeClaim, provisioner: string): Promise<void> {
    const desired = Object.fromEntries(STORAGE_PROVISIONER.map((name) => [name, provisioner]));
    await this.annotate(claim, desired);
  }

  private async nameVolume(
    claim: PersistentVolumeClaim,
    volumeName: string,
  ): Promise<PersistentVolumeClaim> {
    if (claim.spec?.volumeName === volumeName) {
      return this.annotate(claim, { [BIND_COMPLETED]: "yes" });
    }
    const annotations = { [BIND_COMPLETED]: "yes", [BOUND_BY_CONTROLLER]: "yes" };
    const named = { ...claim, spec: { ...claim.spec, volumeName } };
    return this.annotate(named, annotations, { dirty: true });
  }

  private annotate(
    claim: PersistentVolumeClaim,
    desired: Record<string, string>,
    { dirty = false } = {},
  ): Promise<PersistentVolumeClaim> {
    const { annotations } = claim.metadata;
    if (!dirty && Object.entries(desired).every(([name, value]) => annotations?.[name] === value)) {
      return Promise.resolve(claim);
    }
    return this.updateClaim({
      ...claim,
      metadata: { ...claim.metadata, annotations: { ...annotations, ...desired } },
    });
  }

  private async updateClaim(claim: PersistentVolumeClaim): Promise<PersistentVolumeClaim> {
    const written = await this.client.update(PersistentVolumeClaims, claim);
    this.claims.mutation(written);
    return written;
  }

  private async updateVolume(volume: PersistentVolume): Promise<PersistentVolume> {
    const written = await this.client.update(PersistentVolumes, volume);
    this.volumes.mutation(written);
    return written;
  }
}

/**
 * Returns the size that pods can use. If it is less than the volume's, the kubelet sees that it has
 * to expand the file system.
 */
function usableCapacity({ metadata, spec }: PersistentVolume): ClaimStatus["capacity"] {
  const storage = metadata.annotations?.[PRE_RESIZE_CAPACITY];
  if (storage === undefined) return spec?.capacity;
  try {
    return { storage: canonicalQuantity(storage) };
  } catch {
    // Annotations aren't validated, and a malformed one must not prevent the binding.
    return spec?.capacity;
  }
}
