import {
  findVolumeFor,
  getStorageClass,
  ignoreNotFound,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  Pods,
  type StorageClass,
  StorageClasses,
} from "@flotilla/api";
import {
  type ApiClient,
  type Informer,
  type InformerSync,
  objectKey,
  splitKey,
} from "@flotilla/client";
import { MutationCache } from "@flotilla/controller";
import type { Needs } from "../context.ts";
import { listClaims } from "../storage-protection/protection.ts";
import type { ClaimView } from "./claim-plan.ts";

/** Returns the key of the claim for which a volume is reserved, or "". */
export const claimRefKey = ({ spec }: PersistentVolume): string =>
  spec?.claimRef ? objectKey(spec.claimRef) : "";

/**
 * What the binder reads: volumes, claims, their classes, and the pods that use claims. Volumes and
 * claims are as new as the binder's own writes. Otherwise the next decision could use a volume that
 * the previous one has just bound.
 */
export class BindingSources {
  readonly volumes: Informer<PersistentVolume>;
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly classes: Informer<StorageClass>;
  readonly volumeMutations: MutationCache<PersistentVolume>;
  readonly claimMutations: MutationCache<PersistentVolumeClaim>;
  private readonly pods;
  private readonly client: ApiClient;

  constructor({ client, informers }: Needs<"client" | "informers">) {
    this.client = client;
    this.volumes = informers.informer(PersistentVolumes, {
      indexers: { claimRef: (volume) => [claimRefKey(volume)] },
    });
    this.claims = informers.informer(PersistentVolumeClaims);
    this.classes = informers.informer(StorageClasses);
    this.pods = informers.informer(Pods, {
      indexers: {
        claim: (pod) => listClaims(pod).map((name) => `${pod.metadata.namespace}/${name}`),
      },
    });
    this.volumeMutations = new MutationCache(this.volumes);
    this.claimMutations = new MutationCache(this.claims);
  }

  get informers(): InformerSync[] {
    return [this.volumes, this.claims, this.classes, this.pods];
  }

  volume(name: string): PersistentVolume | undefined {
    const cached = this.volumes.lister.get(name);
    return cached && this.volumeMutations.latest(cached);
  }

  claim(key: string): PersistentVolumeClaim | undefined {
    const { name, namespace } = splitKey(key);
    const cached = this.claims.lister.get(name, namespace);
    return cached && this.claimMutations.latest(cached);
  }

  /** Returns what decides about the claim with this key. */
  view(key: string): ClaimView {
    return {
      volumes: this.volumes.lister.list().map((volume) => this.volumeMutations.latest(volume)),
      classes: this.classes.lister.list(),
      pods: this.pods.lister.byIndex("claim", key),
    };
  }

  /**
   * Returns the claim to which the volume is bound. Before a volume is released, the claim is read
   * from the API server, since our cache may be stale.
   */
  async findClaim(volume: PersistentVolume): Promise<PersistentVolumeClaim | undefined> {
    const { name, namespace, uid } = volume.spec?.claimRef ?? {};
    if (!name || !uid) return undefined;
    const phase = volume.status?.phase;
    let claim = this.claim(claimRefKey(volume));
    if (claim?.metadata.uid !== uid && phase !== "Released" && phase !== "Failed") {
      claim = await this.client
        .get(PersistentVolumeClaims, name, { namespace })
        .catch(ignoreNotFound);
    }
    return claim?.metadata.uid === uid ? claim : undefined;
  }

  /** Returns the names of the volumes that are reserved for a claim. */
  listVolumes({ metadata }: PersistentVolumeClaim): string[] {
    return this.volumes.lister
      .byIndex("claimRef", objectKey(metadata))
      .map((volume) => volume.metadata.name);
  }

  /** Returns the keys of the claims that a change of this volume concerns. */
  claimsFor(volume: PersistentVolume): string[] {
    if (volume.spec?.claimRef) return [claimRefKey(volume)];
    // A claim that has lost its volume still names it, and gets it back when it is restored.
    const naming = this.claims.lister
      .list()
      .filter(({ spec }) => spec?.volumeName === volume.metadata.name);
    return [
      ...naming.map(({ metadata }) => objectKey(metadata)),
      ...this.unbound((claim) => findVolumeFor(claim, [volume]) !== undefined),
    ];
  }

  /** Returns the keys of the claims that wait for this class, or for any class. */
  claimsOfClass({ metadata }: StorageClass): string[] {
    return this.unbound((claim) => (getStorageClass(claim) ?? metadata.name) === metadata.name);
  }

  private unbound(fits: (claim: PersistentVolumeClaim) => boolean): string[] {
    const waiting = this.claims.lister
      .list()
      .filter((claim) => !claim.spec?.volumeName && fits(claim));
    return waiting.map(({ metadata }) => objectKey(metadata));
  }
}
