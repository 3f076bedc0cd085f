import { type HollowPool, hollowNodesOf, validateHollowPool } from "@flotilla/api/hollow.ts";
import { mustParseCidr, raceTimeout, rangesOverlap } from "@flotilla/base";
import { HollowNode, type HollowNodeDeps } from "./node.ts";

/**
 * How many nodes boot at the same time. If thousands did, their requests would time out in the API server's queues. It also spreads their
 * lease renewals over time.
 */
const BOOTING_MAX = 64;
/** A node that takes longer, for example because it is partitioned, keeps booting but lets the next one begin. */
const BOOT_MS_MAX = 10_000;
/** The default of upstream's kubelet. */
const LEASE_DURATION_S = 40;

/** The nodes that should exist, and the names of those that have a fault. */
export interface DesiredNodes {
  pools: readonly HollowPool[];
  /** Each node renews its lease four times in this time. Defaults to 40. All nodes reboot if it changes. */
  leaseDuration_s?: number | undefined;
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
  private leaseDuration_s = LEASE_DURATION_S;

  constructor(deps: HollowNodeDeps) {
    this.deps = deps;
  }

  /**
   * Adds and removes nodes, and begins and ends their faults, all at the same instant. The Node objects of removed nodes stay in the API.
   * @throws Error if a pool is invalid. Nothing has changed then
   */
  apply({ pools, leaseDuration_s = LEASE_DURATION_S, ...faults }: DesiredNodes): void {
    validatePools(pools);
    const before = this.nodes;
    this.nodes = new Map(pools.flatMap(hollowNodesOf).map((spec) => [spec.name, before.get(spec.name) ?? new HollowNode(this.deps, spec)]));
    for (const [name, node] of before) if (!this.nodes.has(name) || leaseDuration_s !== this.leaseDuration_s) node.powerOff();
    this.leaseDuration_s = leaseDuration_s;
    const [down, paused, partitioned] = [new Set(faults.down), new Set(faults.paused), new Set(faults.partitioned)];
    this.waiting.clear();
    for (const [name, node] of this.nodes) {
      if (down.has(name)) node.powerOff();
      else if (!node.isOn && !paused.has(name)) this.waiting.add(node);
      node.network.set(!partitioned.has(name));
      node.setPaused(paused.has(name));
    }
    this.bootNext();
  }

  /** Returns the number of nodes without a fault that haven't been Ready since they were added or powered on. */
  starting(): number {
    const isStarting = (node: HollowNode) => (node.isBooting || this.waiting.has(node)) && node.network.isOpen;
    return [...this.nodes.values()].filter(isStarting).length;
  }

  private bootNext(): void {
    for (const node of this.waiting) {
      if (this.booting >= BOOTING_MAX) return;
      this.waiting.delete(node);
      this.booting++;
      void raceTimeout(this.deps.clock, BOOT_MS_MAX, node.powerOn(this.leaseDuration_s)).then(() => {
        this.booting--;
        this.bootNext();
      });
    }
  }
}

/** @throws Error that lists the problems of the first invalid pool */
export function validatePools(pools: readonly HollowPool[]): void {
  for (const [i, pool] of pools.entries()) {
    const problems = validateHollowPool(pool).list.map(({ field, message }) => `${field}: ${message}`);
    if (problems.length > 0) throw new Error(`the pool "${pool.name}" is invalid: ${problems.join("; ")}`);
    for (const { name, podSubnet } of pools.slice(0, i)) {
      if (name === pool.name) throw new Error(`two pools have the name "${name}"`);
      const overlaps = rangesOverlap(mustParseCidr(podSubnet), mustParseCidr(pool.podSubnet));
      if (overlaps) throw new Error(`the pod subnets of the pools "${name}" and "${pool.name}" overlap`);
    }
  }
}
