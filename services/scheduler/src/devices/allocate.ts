import type { DeviceClass, Node, ResourceClaim } from "@flotilla/api";
import { type Candidate, candidatesForAll, candidatesForCount } from "./candidates.ts";
import { allows, type Chosen } from "./constraints.ts";
import { commonNodes, type Pool, type PooledDevice, poolsOn } from "./pools.ts";
import {
  listRequestOptions,
  type Option,
  ownerName,
  requestError,
  toleratesDevice,
  wantsAll,
} from "./request.ts";
import {
  type AllocatedDevice,
  type Allocation,
  computeConsumption,
  type DeviceUsage,
} from "./usage.ts";

/** The most devices that one claim can have (AllocationResultsMaxSize). */
const MAX_RESULTS = 32;
/**
 * The search gives up after this many attempts. A few hundred equal devices and contradictory
 * constraints would otherwise take hours.
 */
const MAX_TRIES = 20_000;

export interface DeviceSnapshot {
  pools: readonly Pool[];
  /** What earlier claims use. The search mutates it, and restores it before it returns. */
  usage: DeviceUsage;
  deviceClass(name: string): DeviceClass | undefined;
  /** Returns a new id for a claim's share of a device that several claims use. */
  newShareId(): string;
}

/**
 * Allocates devices on a node for all claims of a pod (KEP-4381). It is a depth-first search over
 * the requests, which backtracks when the remaining ones can't be satisfied:
 *
 *   claim 1: request a -> gpu-0, request b -> (nothing left with the same model as gpu-0)
 *            request a -> gpu-1, request b -> gpu-2   found
 *  Returns undefined if there is no solution.
 * @throws Error if a claim is invalid
 */
export function allocate(
  claims: readonly ResourceClaim[],
  node: Node,
  snapshot: DeviceSnapshot,
): Allocation[] | undefined {
  const search = new Search(claims, node, snapshot);
  return search.run() ? search.allocations() : undefined;
}

interface Taken extends Chosen {
  option: Option;
  consumed: ReturnType<typeof computeConsumption>;
}

/** A claim, and the devices chosen for it so far. */
interface ClaimState {
  claim: ResourceClaim;
  taken: Taken[];
}

class Search {
  private readonly claims: readonly ClaimState[];
  private readonly snapshot: DeviceSnapshot;
  private readonly pools: readonly Pool[];
  /**
   * A selection of only this node. A device with `bindsToNode` can't be used elsewhere once it is
   * allocated.
   */
  private readonly here: PooledDevice["nodeSelection"];

  private readonly suitable = new Map<Option, Candidate[]>();
  private tries = 0;

  constructor(claims: readonly ResourceClaim[], node: Node, snapshot: DeviceSnapshot) {
    this.claims = claims.map((claim) => ({ claim, taken: [] }));
    this.snapshot = snapshot;

    this.here = { nodeName: node.metadata.name };
    this.pools = poolsOn(snapshot.pools, node);
  }

  run(): boolean {
    const steps = this.claims.flatMap((state) =>
      this.listClaimOptions(state.claim).map((options) => ({ state, options })),
    );
    const satisfy = (step: number): boolean => {
      const next = steps[step];
      return (
        !next ||
        next.options.some((option) => this.take(next.state, option, () => satisfy(step + 1)))
      );
    };
    return satisfy(0);
  }

  /**
   * Returns the options of each request.
   * @throws Error if even the smallest of them need more devices than a claim can have
   */
  private listClaimOptions(claim: ResourceClaim): Option[][] {
    const requests = (claim.spec.devices?.requests ?? []).map((request) =>
      listRequestOptions(claim, request, this.snapshot.deviceClass),
    );
    const least = requests.reduce(
      (sum, options) => sum + Math.min(...options.map((option) => this.countWanted(option))),
      0,
    );
    if (least > MAX_RESULTS) {
      throw new Error(
        `${ownerName(claim)}: number of requested devices ${least} exceeds the claim limit of ${MAX_RESULTS}`,
      );
    }
    return requests;
  }

  private countWanted(option: Option): number {
    return wantsAll(option) ? this.candidates(option).length : Number(option.count ?? 1);
  }

  /**
   * Chooses all devices of an option, and then calls `rest`. Backtracks if `rest` returns false.
   */
  private take(state: ClaimState, option: Option, rest: () => boolean): boolean {
    const candidates = this.candidates(option);
    const count = this.countWanted(option);
    if (count === 0 || state.taken.length + count > MAX_RESULTS) return false;
    // Candidates are tried in order, and each only after the one before it. So no set of devices is
    // tried twice.
    const choose = (left: number, from: number): boolean => {
      if (left === 0) return rest();
      for (let i = from; i <= candidates.length - left; i++) {
        if (++this.tries > MAX_TRIES) return false;
        const undo = this.add(state, option, candidates[i]!);
        if (undo && choose(left - 1, i + 1)) return true;
        undo?.();
        // The request is for all devices, so no other device can replace this one.
        if (wantsAll(option)) return false;
      }
      return false;
    };
    return choose(count, 0);
  }

  private candidates(option: Option): Candidate[] {
    const known =
      this.suitable.get(option) ??
      (wantsAll(option) ? candidatesForAll : candidatesForCount)(
        this.pools,
        option,
        this.snapshot.usage,
      );
    this.suitable.set(option, known);
    return known;
  }

  /**
   * Returns whether a device is already taken. An administrator can have the devices of other
   * claims. Other requests of the same pod don't get the administrator's devices.
   */
  private isOccupied(state: ClaimState, option: Option, pooled: PooledDevice): boolean {
    if (option.adminAccess) return state.taken.some((one) => one.pooled === pooled);
    return (
      this.snapshot.usage.isOwned(pooled) ||
      this.claims.some(({ taken }) => taken.some((one) => one.pooled === pooled && !one.consumed))
    );
  }

  /** Returns a function that undoes the choice, or undefined if the device can't be chosen. */
  private add(
    state: ClaimState,
    option: Option,
    { pooled, error }: Candidate,
  ): (() => void) | undefined {
    const { usage } = this.snapshot;
    const others = state.taken;
    if (this.isOccupied(state, option, pooled)) return undefined;
    if (error) throw error;

    const consumed = computeConsumption(pooled.device, option.capacity?.requests);
    if (consumed === "refused" || !toleratesDevice(option, pooled)) return undefined;
    if (
      !option.adminAccess &&
      !(usage.hasCapacity(pooled, consumed) && usage.hasCounters(pooled))
    ) {
      return undefined;
    }

    const next = { request: option.fullName, pooled, option, consumed };
    const constraints = state.claim.spec.devices?.constraints ?? [];
    if (!constraints.every((constraint) => allows(constraint, others, next))) {
      if (wantsAll(option)) {
        throw requestError(
          option,
          `cannot add device ${pooled.id} because a claim constraint would not be satisfied`,
        );
      }
      return undefined;
    }

    if (!option.adminAccess) usage.take(pooled, consumed);
    others.push(next);
    return () => {
      others.pop();
      if (!option.adminAccess) usage.release(pooled, consumed);
    };
  }

  /**
   * Returns the result for each claim, and frees the devices again: the caller decides whether they
   * are really used.
   */
  allocations(): Allocation[] {
    return this.claims.map(({ claim, taken }) => {
      for (const { option, pooled, consumed } of taken) {
        if (!option.adminAccess) {
          this.snapshot.usage.release(pooled, consumed as Exclude<typeof consumed, "refused">);
        }
      }
      const nodeSelector = commonNodes(
        taken.map(({ pooled }) =>
          pooled.device.bindsToNode ? { nodeSelection: this.here } : pooled,
        ),
      );
      const results = taken.map((one) => this.buildResult(one));
      const config = collectDriverConfig(claim, taken);
      return {
        devices: { results, ...(config.length > 0 ? { config } : {}) },
        ...(nodeSelector ? { nodeSelector } : {}),
      } as Allocation;
    });
  }

  private buildResult({ request, option, pooled, consumed }: Taken): AllocatedDevice {
    const { driver, pool, device } = pooled;
    return {
      request,
      driver,
      pool,
      device: device.name,
      ...(option.adminAccess ? { adminAccess: true } : {}),
      ...(option.tolerations?.length ? { tolerations: option.tolerations } : {}),
      ...(device.bindingConditions?.length
        ? {
            bindingConditions: device.bindingConditions,
            bindingFailureConditions: device.bindingFailureConditions,
          }
        : {}),
      ...(consumed ? { shareID: this.snapshot.newShareId(), consumedCapacity: consumed } : {}),
    } as AllocatedDevice;
  }
}

/**
 * Collects the configuration for the drivers: first each class's configuration, once, and then the
 * claim's own, which takes precedence.
 */
function collectDriverConfig(claim: ResourceClaim, taken: readonly Taken[]) {
  const used = new Map(taken.map(({ option }) => [option.fullName, option]));
  const classes = new Map(
    [...used.values()].map(({ deviceClass }) => [deviceClass.metadata.name, deviceClass]),
  );
  const fromClasses = [...classes.values()].flatMap((deviceClass) => {
    const requests = [...used]
      .filter(([, option]) => option.deviceClass === deviceClass)
      .map(([name]) => name);
    return (deviceClass.spec.config ?? []).map((config) => ({
      source: "FromClass",
      requests,
      ...config,
    }));
  });
  const isUsed = (name: string) =>
    used.has(name) || [...used.keys()].some((one) => one.startsWith(`${name}/`));
  const claimConfig = (claim.spec.devices?.config ?? []).filter(
    ({ requests = [] }) => requests.length === 0 || requests.some(isUsed),
  );
  return [...fromClasses, ...claimConfig.map((config) => ({ source: "FromClaim", ...config }))];
}
