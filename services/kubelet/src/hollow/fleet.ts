import { type HollowPool, listHollowNodes, validateHollowPool } from "@flotilla/api/hollow.ts";
import { mustParseCidr, raceTimeout, rangesOverlap } from "@flotilla/base";
import { HollowNode, type HollowNodeDeps } from "./node.ts";

/**
 * How many nodes boot at the same time. If thousands did, their requests would time out in the API
 * server's queues. It also spreads their lease renewals over time.
 */
const MAX_BOOTING = 64;
/**
 * How long a booting node may hold up the next. A node that takes longer, for example because it is
 * partitioned, keeps booting but lets the next one begin.
 */
const MAX_BOOT_MS = 10_000;
/** The default duration of a node's lease, as in upstream's kubelet. */
const LEASE_DURATION_SECONDS = 40;

/** The nodes that should exist, and the names of those that have a fault. */
export interface DesiredNodes {
  pools: readonly HollowPool[];
  /**
   * The duration of node leases. Each node renews its lease four times in this time. Defaults to
   * 40. All nodes reboot if it changes.
   */
  leaseDurationSeconds?: number | undefined;
  down?: readonly string[];
  paused?: readonly string[];
  partitioned?: readonly string[];
}

/** All hollow nodes of a process. */
export class Fleet {
  private readonly deps: HollowNodeDeps;
  private nodes = new Map<string, HollowNode>();
  /** The nodes that wait for their turn to boot. */
  private readonly waiting = new Set<HollowNode>();
  private booting = 0;
  private leaseDurationSeconds = LEASE_DURATION_SECONDS;

  constructor(deps: HollowNodeDeps) {
    this.deps = deps;
  }

  /**
   * Adds and removes nodes, and begins and ends their faults, all at the same instant. The Node
   * objects of removed nodes stay in the API.
   * @throws Error if a pool is invalid. Nothing has changed then
   */
  apply({ pools, leaseDurationSeconds = LEASE_DURATION_SECONDS, ...faults }: DesiredNodes): void {
    validatePools(pools);

    const before = this.nodes;
    this.nodes = new Map(
      pools
        .flatMap(listHollowNodes)
        .map((spec) => [spec.name, before.get(spec.name) ?? new HollowNode(this.deps, spec)]),
    );
    for (const [name, node] of before) {
      if (!this.nodes.has(name) || leaseDurationSeconds !== this.leaseDurationSeconds) {
        node.powerOff();
      }
    }
    this.leaseDurationSeconds = leaseDurationSeconds;

    const [down, paused, partitioned] = [
      new Set(faults.down),
      new Set(faults.paused),
      new Set(faults.partitioned),
    ];
    this.waiting.clear();
    for (const [name, node] of this.nodes) {
      if (down.has(name)) {
        node.powerOff();
      } else if (!node.isOn && !paused.has(name)) {
        this.waiting.add(node);
      }
      node.network.set(!partitioned.has(name));
      node.setPaused(paused.has(name));
    }
    this.bootNext();
  }

  /**
   * Returns the number of nodes without a fault that haven't been Ready since they were added or
   * powered on.
   */
  starting(): number {
    const isStarting = (node: HollowNode) =>
      (node.isBooting || this.waiting.has(node)) && node.network.isOpen;
    return [...this.nodes.values()].filter(isStarting).length;
  }

  private bootNext(): void {
    for (const node of this.waiting) {
      if (this.booting >= MAX_BOOTING) return;
      this.waiting.delete(node);
      this.booting++;
      void raceTimeout(this.deps.clock, MAX_BOOT_MS, node.powerOn(this.leaseDurationSeconds)).then(
        () => {
          this.booting--;
          this.bootNext();
        },
      );
    }
  }
}

/**
 * Validates pools of hollow nodes.
 * @throws Error that lists the problems of the first invalid pool
 */
export function validatePools(pools: readonly HollowPool[]): void {
  for (const [i, pool] of pools.entries()) {
    const problems = validateHollowPool(pool).list.map(
      ({ field, message }) => `${field}: ${message}`,
    );
    if (problems.length > 0) {
      throw new Error(`the pool "${pool.name}" is invalid: ${problems.join("; ")}`);
    }
    for (const { name, podSubnet } of pools.slice(0, i)) {
      if (name === pool.name) throw new Error(`two pools have the name "${name}"`);
      const overlaps = rangesOverlap(mustParseCidr(podSubnet), mustParseCidr(pool.podSubnet));
      if (overlaps) {
        throw new Error(`the pod subnets of the pools "${name}" and "${pool.name}" overlap`);
      }
    }
  }
}
