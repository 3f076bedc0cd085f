import {
  CLAIM_PROTECTION,
  type DeviceClass,
  isConflict,
  isNotFound,
  type Node,
  type Pod,
  Pods,
  type ResourceClaim,
  ResourceClaims,
  type ResourceSlice,
  type Stored,
} from "@flotilla/api";
import type { Amounts, Reservation } from "@flotilla/api/scheduling/index.ts";
import { type Random, rfc3339, uuid } from "@flotilla/base";
import type { Lister } from "@flotilla/client";
import { allocate, type DeviceSnapshot } from "./allocate.ts";
import {
  classOffering,
  type DeviceNeeds,
  extendedClaim,
  isExtendedClaimOf,
} from "./extended-resources.ts";
import { collectPools, selects } from "./pools.ts";
import { isUsedBy, type PreparationDeps, prepareDevices } from "./preparation.ts";
import { type Allocation, DeviceUsage } from "./usage.ts";

/** The most pods that can share a claim (ResourceClaimReservedForMaxSize). */
const MAX_RESERVED_FOR = 256;
const MAX_CONFLICTS = 5;
/** How long after its creation a claim may be missing in the cache. */
const MAX_UNSEEN_MS = 60_000;

interface DeviceListers {
  claims: Lister<ResourceClaim>;
  classes: Lister<DeviceClass>;
  slices: Lister<ResourceSlice>;
}

interface AssumedAllocation {
  allocation: Allocation;
  /** The version of the written claim. */
  version: number;
  /**
   * The monotonic time until which the cache may lack the claim. It is set for a claim that is just
   * being created.
   */
  unseenUntilMs?: number | undefined;
}

function hasLostDevices(earlier: Stored<ResourceClaim>, later: Stored<ResourceClaim>): boolean {
  const before = earlier.status?.allocation;
  const after = later.status?.allocation;
  return (
    before !== undefined && (!after || after.allocationTimestamp !== before.allocationTimestamp)
  );
}

/**
 * Tracks the cluster's devices and their claims, like upstream's DRAManager. It is an AssumeCache
 * for claims: it includes allocations of earlier scheduling cycles that the informer doesn't show
 * yet. Invariant: an assumed allocation counts until the informer shows the claim as it was
 * written, or the write has failed.
 */
export class DraManager {
  private readonly deps: PreparationDeps & { random: Random };
  private readonly listers: DeviceListers;
  /** Allocations that the cache may not show yet, by the uid of their claim. */
  private readonly assumed = new Map<string, AssumedAllocation>();

  constructor(deps: DraManager["deps"], listers: DeviceListers) {
    this.deps = deps;
    this.listers = listers;
  }

  claim = (namespace: string, name: string): Stored<ResourceClaim> | undefined =>
    this.listers.claims.get(name, namespace);
  deviceClass = (name: string): DeviceClass | undefined => this.listers.classes.get(name);

  /**
   * Returns the extended resources among the requested ones that are offered by device classes
   * (KEP-5004).
   */
  offered(requested: Amounts): Map<string, DeviceClass> {
    const found = new Map<string, DeviceClass>();
    for (const [name, amount] of requested) {
      if (amount === 0 || !name.includes("/")) continue;
      const deviceClass = classOffering(name, this.listers.classes.list());
      if (deviceClass) found.set(name, deviceClass);
    }
    return found;
  }

  findAllocation({ metadata, status }: Stored<ResourceClaim>): Allocation | undefined {
    const entry = this.assumed.get(metadata.uid);
    if (entry && Number(metadata.resourceVersion) >= entry.version) {
      this.assumed.delete(metadata.uid);
    } else if (entry) {
      return entry.allocation;
    }
    return status?.allocation;
  }

  /** Returns whether a pod can use the claim, alone or together with others. */
  canReserve({ status }: Stored<ResourceClaim>, pod: Pod): boolean {
    const users = status?.reservedFor ?? [];
    return users.length < MAX_RESERVED_FOR || users.some(({ uid }) => uid === pod.metadata.uid);
  }

  /**
   * Returns whether the claim has devices that no other pod uses. An allocation that is only
   * assumed is about to be reserved for a pod.
   */
  isIdle({ metadata, status }: Stored<ResourceClaim>, pod: Pod): boolean {
    if (!status?.allocation || this.assumed.has(metadata.uid)) return false;
    return (status.reservedFor ?? []).every(({ uid }) => uid === pod.metadata.uid);
  }

  /**
   * Deallocates the claim. This fails with a conflict if the claim has changed meanwhile, since it
   * may have been reserved for a pod.
   */
  async deallocate(claim: Stored<ResourceClaim>): Promise<void> {
    await this.deps.client.updateStatus(ResourceClaims, { ...claim, status: {} });
  }

  /** Returns the claims that earlier attempts have created for the pod's extended resources. */
  listExtendedClaims(pod: Pod): Stored<ResourceClaim>[] {
    return this.listers.claims
      .list({ namespace: pod.metadata.namespace })
      .filter((claim) => isExtendedClaimOf(claim, pod));
  }

  /**
   * Collects the devices and what is in use of them, for one decision. A claim that an earlier
   * attempt has created for the pod's extended resources doesn't count, since it is going to be
   * replaced.
   */
  snapshot(pod: Pod): DeviceSnapshot {
    const pools = collectPools(this.listers.slices.list());
    const claims = this.listers.claims.list();
    const unobserved = this.unobserved(new Set(claims.map(({ metadata }) => metadata.uid)));
    const others = claims.filter((claim) => !isExtendedClaimOf(claim, pod));
    const usage = new DeviceUsage(pools, [
      ...others
        .map((claim) => this.findAllocation(claim))
        .filter((allocation) => allocation !== undefined && allocation !== null),
      ...unobserved,
    ]);
    return {
      pools,
      usage,
      deviceClass: this.deviceClass,
      newShareId: () => uuid(this.deps.random),
    };
  }

  /**
   * Returns the allocations of claims that are being created, and forgets the allocations of
   * deleted claims.
   */
  private unobserved(known: ReadonlySet<string>): Allocation[] {
    const nowMs = this.deps.clock.monotonic();
    for (const [uid, entry] of this.assumed) {
      if (known.has(uid)) {
        entry.unseenUntilMs = undefined;
      } else if ((entry.unseenUntilMs ?? 0) < nowMs) {
        this.assumed.delete(uid);
      }
    }
    return [...this.assumed.values()]
      .filter((entry) => entry.unseenUntilMs !== undefined)
      .map(({ allocation }) => allocation);
  }

  allocate(
    claims: readonly ResourceClaim[],
    node: Node,
    snapshot: DeviceSnapshot,
  ): Allocation[] | undefined {
    return claims.length === 0 ? [] : allocate(claims, node, snapshot);
  }

  isAvailableOn(node: Node, { nodeSelector }: Allocation): boolean {
    return nodeSelector === undefined || selects(nodeSelector, node);
  }

  /**
   * Assumes the allocations. `commit` then writes them, adds the pod to each claim's reservedFor,
   * and waits for devices that must be prepared for the node.
   */
  reserve(
    pod: Pod,
    nodeName: string,
    claims: readonly { claim: Stored<ResourceClaim>; allocation: Allocation }[],
  ): Reservation {
    const fresh = claims.filter(({ claim }) => !this.findAllocation(claim));
    for (const { claim, allocation } of fresh) {
      this.assumed.set(claim.metadata.uid, { allocation, version: Number.POSITIVE_INFINITY });
    }
    const release = () => {
      for (const { claim } of fresh) this.assumed.delete(claim.metadata.uid);
    };
    return {
      release,
      commit: async (signal) => {
        try {
          const written: Stored<ResourceClaim>[] = [];
          for (const { claim, allocation } of claims) {
            written.push(await this.write(pod, claim, allocation));
          }
          await prepareDevices(this.deps, pod, nodeName, written, signal);
        } catch (error) {
          release();
          throw error;
        }
      },
    };
  }

  /**
   * Assumes devices for a pod's extended resources. `commit` creates a claim for them, and writes
   * the container-to-request mappings into the pod's status for the kubelet.
   */
  reserveExtended(
    pod: Pod,
    nodeName: string,
    { requests, mappings: requestMappings }: DeviceNeeds,
    allocation: Allocation,
  ): Reservation {
    const { client, clock } = this.deps;

    const entry: AssumedAllocation = {
      allocation,
      version: Number.POSITIVE_INFINITY,
      unseenUntilMs: Number.POSITIVE_INFINITY,
    };
    let key = `new ${pod.metadata.uid}`;
    this.assumed.set(key, entry);
    const release = () => void this.assumed.delete(key);

    return {
      release,
      commit: async (signal) => {
        try {
          for (const claim of this.listExtendedClaims(pod)) await this.remove(claim);
          const claim = await client.create(ResourceClaims, extendedClaim(pod, requests));
          release();
          key = claim.metadata.uid;
          this.assumed.set(key, entry);

          const written = await this.write(pod, claim, allocation);
          await this.patchExtendedClaimStatus(pod, {
            requestMappings,
            resourceClaimName: claim.metadata.name,
          });
          await prepareDevices(this.deps, pod, nodeName, [written], signal);

          if (entry.unseenUntilMs !== undefined) {
            entry.unseenUntilMs = clock.monotonic() + MAX_UNSEEN_MS;
          }
        } catch (error) {
          release();
          throw error;
        }
      },
    };
  }

  /**
   * Returns a reservation for a pod that needs no claim for its extended resources on the chosen
   * node. An earlier attempt may have created a claim for another node, whose devices the kubelet
   * couldn't prepare. `commit` then deletes it. Returns undefined if there is nothing to do.
   */
  dropExtended(pod: Pod): Reservation | undefined {
    const leftovers = this.listExtendedClaims(pod);
    if (leftovers.length === 0 && !pod.status?.extendedResourceClaimStatus) return undefined;
    return {
      release() {},
      commit: async () => {
        for (const claim of leftovers) await this.remove(claim);
        await this.patchExtendedClaimStatus(pod, null);
      },
    };
  }

  private async patchExtendedClaimStatus(
    { metadata }: Pod,
    extendedResourceClaimStatus: object | null,
  ): Promise<void> {
    const body = { metadata: { uid: metadata.uid }, status: { extendedResourceClaimStatus } };
    await this.deps.client.patch(
      Pods,
      metadata.name!,
      { type: "strategic", body },
      { namespace: metadata.namespace, subresource: "status" },
    );
  }

  async remove(claim: Stored<ResourceClaim>): Promise<void> {
    const { name, namespace, uid, finalizers = [] } = claim.metadata;
    const rest = finalizers.filter((one) => one !== CLAIM_PROTECTION);
    try {
      await this.deps.client.update(ResourceClaims, {
        ...claim,
        metadata: { ...claim.metadata, finalizers: rest },
      });
      await this.deps.client.delete(ResourceClaims, name, { namespace, preconditions: { uid } });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  /** Returns the claim as it is afterwards. */
  private async write(
    pod: Pod,
    known: Stored<ResourceClaim>,
    allocation: Allocation,
  ): Promise<Stored<ResourceClaim>> {
    const { client } = this.deps;
    const { name, namespace, uid } = known.metadata;

    for (let attempt = 1; ; attempt++) {
      try {
        let claim = attempt === 1 ? known : await client.get(ResourceClaims, name, { namespace });
        if (claim.metadata.uid !== uid) throw new Error(`resourceclaim "${name}" was replaced`);
        const { status = {}, metadata } = claim;
        if (isUsedBy(claim, pod)) return claim;
        // The devices that the decision has counted on may belong to another claim by now.
        if (hasLostDevices(known, claim)) {
          throw new Error(`resourceclaim "${name}" was deallocated`);
        }

        // The finalizer keeps a deleted claim until its devices are released.
        if (!status.allocation && !metadata.finalizers?.includes(CLAIM_PROTECTION)) {
          const finalizers = [...(metadata.finalizers ?? []), CLAIM_PROTECTION];
          claim = await client.update(ResourceClaims, {
            ...claim,
            metadata: { ...metadata, finalizers },
          });
        }

        const user = { resource: "pods", name: pod.metadata.name!, uid: pod.metadata.uid! };
        const reservedFor = [...(status.reservedFor ?? []), user];
        const allocationTimestamp = rfc3339(this.deps.clock.now());
        const written = await client.updateStatus(ResourceClaims, {
          ...claim,
          status: {
            ...status,
            allocation: status.allocation ?? { ...allocation, allocationTimestamp },
            reservedFor,
          },
        });

        const entry = this.assumed.get(uid);
        if (entry) {
          entry.version = Math.min(entry.version, Number(written.metadata.resourceVersion));
        }
        return written;
      } catch (error) {
        if (!isConflict(error) || attempt === MAX_CONFLICTS) throw error;
      }
    }
  }
}
