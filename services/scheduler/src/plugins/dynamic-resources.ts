import {
  getControllerRef,
  type Node,
  type Pod,
  type ResourceClaim,
  type Stored,
} from "@flotilla/api";
import type { NodeInfo } from "@flotilla/api/scheduling/index.ts";
import { combineReservations, type Reservation } from "@flotilla/api/scheduling/index.ts";
import { zip } from "@flotilla/base";
import type { DeviceSnapshot } from "../devices/allocate.ts";
import type { DraManager } from "../devices/dra-manager.ts";
import { type DeviceNeeds, deviceNeeds, extendedClaim } from "../devices/extended-resources.ts";
import { poolsOn } from "../devices/pools.ts";
import type { Allocation } from "../devices/usage.ts";
import {
  FilterError,
  normalizeByMax,
  type Plugin,
  type Rejection,
  rejectUnresolvable,
} from "../plugin.ts";

/**
 * Returns the names of the pod's claims. A name is undefined if the claim has not been created from
 * its template yet. Claims that the pod's status lists without a name aren't needed.
 */
function claimNames({ spec, status }: Pod): (string | undefined)[] {
  const names: (string | undefined)[] = [];
  for (const { name, resourceClaimName } of spec?.resourceClaims ?? []) {
    const generated = status?.resourceClaimStatuses?.find((one) => one.name === name);
    if (generated && !generated.resourceClaimName) continue;
    names.push(resourceClaimName ?? generated?.resourceClaimName);
  }
  return names;
}

/**
 * Returns whether a controller still has to create claims for the pod. Until then the pod cannot be
 * scheduled.
 */
export const awaitsClaims = (pod: Pod): boolean => claimNames(pod).includes(undefined);

const classNames = ({ spec }: ResourceClaim): { request: string; className: string }[] =>
  (spec.devices?.requests ?? []).flatMap(({ name: request, exactly, firstAvailable = [] }) =>
    exactly
      ? [{ request, className: exactly.deviceClassName }]
      : firstAvailable.map(({ name, deviceClassName }) => ({
          request: `${request}/${name}`,
          className: deviceClassName,
        })),
  );

/**
 * Thrown when a claim keeps its pod from running on any node yet. The message has upstream's text.
 */
class UnusableClaimError extends Error {}

/**
 * Returns the pod's claims.
 * @throws UnusableClaimError if one of them is missing or can't be used
 */
function resolveClaims(pod: Pod, dra: DraManager): Stored<ResourceClaim>[] {
  const { namespace, uid } = pod.metadata;
  const claims: Stored<ResourceClaim>[] = [];
  for (const name of new Set(claimNames(pod).filter((name) => name !== undefined))) {
    const claim = dra.claim(namespace!, name);
    if (!claim) {
      throw new UnusableClaimError(`resourceclaim.resource.k8s.io "${name}" not found`);
    }
    if (claim.metadata.deletionTimestamp) {
      throw new UnusableClaimError(`resourceclaim "${name}" is being deleted`);
    }
    const isFromTemplate = pod.status?.resourceClaimStatuses?.some(
      ({ resourceClaimName }) => resourceClaimName === name,
    );
    if (isFromTemplate && getControllerRef(claim)?.uid !== uid) {
      throw new UnusableClaimError(
        `ResourceClaim ${namespace}/${name} was not created for Pod ${namespace}/${pod.metadata.name} (Pod is not owner)`,
      );
    }
    if (!dra.canReserve(claim, pod)) {
      throw new UnusableClaimError("resourceclaim in use");
    }
    // A claim that has its devices no longer needs their classes.
    const unknown =
      !dra.findAllocation(claim) &&
      classNames(claim).find(({ className }) => !dra.deviceClass(className));
    if (unknown) {
      throw new UnusableClaimError(
        `request ${unknown.request}: device class ${unknown.className} does not exist`,
      );
    }
    claims.push(claim);
  }
  return claims;
}

/**
 * Frees the devices of one claim of a pod for which no node was found, so that the next attempt can
 * choose others. One claim may be enough, so the others keep theirs for now.
 */
function deallocateOneClaim(
  pod: Pod,
  unavailableClaims: readonly Stored<ResourceClaim>[],
  dra: DraManager,
): Promise<string> | undefined {
  const idle = unavailableClaims.find((claim) => dra.isIdle(claim, pod));
  if (idle) return dra.deallocate(idle).then(() => "deallocation of ResourceClaim completed");
  const [leftover] = dra.listExtendedClaims(pod);
  return leftover && dra.remove(leftover).then(() => "deletion of ResourceClaim completed");
}

/** The most alternatives that a request can list (FirstAvailableDeviceRequestMaxSize). */
const MAX_ALTERNATIVES = 8;

/**
 * Scores each request with alternatives: the earlier the allocated one is in its list, the higher
 * (KEP-4816).
 */
function preference({ spec }: ResourceClaim, { devices }: Allocation): number {
  const granted = new Set(devices?.results?.map(({ request }) => request));
  let score = 0;
  for (const { name, firstAvailable = [] } of spec.devices?.requests ?? []) {
    const rank = firstAvailable.findIndex((alternative) =>
      granted.has(`${name}/${alternative.name}`),
    );
    if (rank >= 0) score += MAX_ALTERNATIVES - rank;
  }
  return score;
}

/** Returns the rejection for a node on which no devices could be allocated. */
function allocationFailure({ pools }: DeviceSnapshot, node: Node): Rejection {
  const isBroken = poolsOn(pools, node).some(({ complete, valid }) => complete && !valid);
  return rejectUnresolvable(
    isBroken ? "invalid resource pools were encountered" : "cannot allocate all claims",
  );
}

interface Choice {
  /** The allocations of the pod's claims, in their order. */
  allocations: Allocation[];
  /** The devices for extended resources that the node doesn't offer by itself. */
  extended: { needs: DeviceNeeds; allocation: Allocation } | undefined;
}

/**
 * Allows nodes on which devices for the pod's claims are free, and allocates them there (KEP-4381).
 * Reasons have upstream's texts.
 */
export const dynamicResources: Plugin = {
  name: "DynamicResources",
  retryOn: ["node-added", "node-changed", "claims-changed"],
  begin({ pod, amounts, listers: { devices: dra } }) {
    let claims: Stored<ResourceClaim>[];
    try {
      claims = resolveClaims(pod, dra);
    } catch (error) {
      if (error instanceof UnusableClaimError) return { preFilterRejection: error.message };
      throw error;
    }
    const offered = dra.offered(amounts.requested);
    if (claims.length === 0 && offered.size === 0 && !pod.status?.extendedResourceClaimStatus) {
      return {};
    }

    /** Claims whose current allocation has kept the pod from a node that would fit otherwise. */
    const unavailableClaims = new Set<Stored<ResourceClaim>>();
    const waiting = claims.filter((claim) => !dra.findAllocation(claim));
    const snapshot = waiting.length > 0 || offered.size > 0 ? dra.snapshot(pod) : undefined;

    const choose = (info: NodeInfo): Choice | Rejection => {
      const { node } = info;
      const existing = claims.map((claim) => dra.findAllocation(claim));
      const missing = new Map([...offered].filter(([name]) => !info.allocatable(name)));
      const needs = missing.size > 0 ? deviceNeeds(pod.spec, missing) : undefined;
      const requested = needs ? [...waiting, extendedClaim(pod, needs.requests)] : waiting;

      try {
        let fresh: Allocation[] = [];
        if (snapshot) {
          const allocated = dra.allocate(requested, node, snapshot);
          if (!allocated) return allocationFailure(snapshot, node);
          fresh = allocated;
        }
        const elsewhere = claims.filter(
          (_, index) => existing[index] && !dra.isAvailableOn(node, existing[index]),
        );
        for (const claim of elsewhere) unavailableClaims.add(claim);
        if (elsewhere.length > 0) {
          return rejectUnresolvable("resourceclaim not available on the node");
        }

        const allocations = existing.map((allocation) => allocation ?? fresh.shift()!);
        return { allocations, extended: needs && { needs, allocation: fresh.shift()! } };
      } catch (error) {
        throw new FilterError((error as Error).message, { cause: error });
      }
    };

    const score = new Map<NodeInfo, number>();
    return {
      filter(node) {
        const choice = choose(node);
        if ("reasons" in choice) return choice;
        const sum = zip(claims, choice.allocations).reduce(
          (total, [claim, allocation]) => total + preference(claim, allocation),
          0,
        );
        score.set(node, sum);
        return undefined;
      },
      postFilter: () => deallocateOneClaim(pod, [...unavailableClaims], dra),
      score: (node) => score.get(node) ?? 0,
      normalize: normalizeByMax,
      reserve(node) {
        const choice = choose(node);
        if ("reasons" in choice) return undefined;

        const { allocations, extended } = choice;
        const extendedReservation = extended
          ? dra.reserveExtended(pod, node.name, extended.needs, extended.allocation)
          : dra.dropExtended(pod);
        const allocated = zip(claims, allocations).map(([claim, allocation]) => ({
          claim,
          allocation,
        }));
        const reservations: Reservation[] = [
          ...(extendedReservation ? [extendedReservation] : []),
          dra.reserve(pod, node.name, allocated),
        ];
        return combineReservations(reservations);
      },
    };
  },
};
