import { isConditionTrue, type Node } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ManagerConfig } from "../config.ts";

/** The settings that limit evictions. */
export type ZoneSettings = Pick<
  ManagerConfig,
  | "nodeEvictionRate"
  | "secondaryNodeEvictionRate"
  | "unhealthyZoneThreshold"
  | "largeClusterSizeThreshold"
>;

export type ZoneState = "Normal" | "PartialDisruption" | "FullDisruption";

const ZONE = "topology.kubernetes.io/zone";
const REGION = "topology.kubernetes.io/region";

/**
 * Nodes with this label are excluded from the disruption state of their zone and of the cluster.
 */
const EXCLUDED = "node.kubernetes.io/exclude-disruption";

export function getZone(node: Node): string {
  const labels = node.metadata.labels ?? {};
  return `${labels[REGION] ?? ""}:${labels[ZONE] ?? ""}`;
}

export interface ZoneSize {
  ready: number;
  down: number;
}

/**
 * Counts the nodes of each zone as they change. Counting them for each decision would be quadratic
 * when a large zone fails.
 */
export class ZoneSizes {
  private readonly zones = new Map<string, ZoneSize>();

  add(node: Node): void {
    this.count(node, 1);
  }

  delete(node: Node): void {
    this.count(node, -1);
  }

  update(node: Node, old: Node): void {
    this.delete(old);
    this.add(node);
  }

  of(zone: string): ZoneSize {
    return this.zones.get(zone) ?? { ready: 0, down: 0 };
  }

  get areAllDown(): boolean {
    return this.zones.size > 0 && [...this.zones.values()].every(({ ready }) => ready === 0);
  }

  private count(node: Node, change: 1 | -1): void {
    if (node.metadata.labels?.[EXCLUDED] !== undefined) return;
    const zone = getZone(node);
    const size = this.of(zone);
    size[isConditionTrue(node.status?.conditions, "Ready") ? "ready" : "down"] += change;
    if (size.ready + size.down > 0) {
      this.zones.set(zone, size);
    } else {
      this.zones.delete(zone);
    }
  }
}

/**
 * Returns the state of a zone. If all nodes are down, we are probably partitioned from the zone. If
 * most of them and more than two are down, there is a larger problem.
 */
export function zoneState({ ready, down }: ZoneSize, unhealthyThreshold: number): ZoneState {
  if (ready === 0 && down > 0) return "FullDisruption";
  if (down > 2 && down / (ready + down) >= unhealthyThreshold) return "PartialDisruption";
  return "Normal";
}

/** Returns how many nodes per second may be evicted in a zone. */
export function evictionRate(state: ZoneState, zoneSize: number, settings: ZoneSettings): number {
  if (state !== "PartialDisruption") return settings.nodeEvictionRate;
  return zoneSize > settings.largeClusterSizeThreshold ? settings.secondaryNodeEvictionRate : 0;
}

/**
 * Rate-limits evictions with a token bucket for each zone. A bucket holds at most one token, and is
 * refilled at the zone's current rate.
 */
export class EvictionRateLimiter {
  private readonly clock: Clock;
  private readonly zones = new Map<string, { tokens: number; atMs: number }>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Takes a token. Returns true if there was one, and otherwise the milliseconds until there will
   * be one (Infinity if the rate is 0).
   */
  take(zone: string, perSecond: number): true | number {
    const now = this.clock.monotonic();
    const bucket = this.zones.get(zone) ?? { tokens: 1, atMs: now };
    bucket.tokens = Math.min(1, bucket.tokens + ((now - bucket.atMs) / 1000) * perSecond);
    bucket.atMs = now;
    this.zones.set(zone, bucket);
    if (perSecond <= 0) return Number.POSITIVE_INFINITY;
    if (bucket.tokens < 1) return ((1 - bucket.tokens) / perSecond) * 1000;
    bucket.tokens -= 1;
    return true;
  }
}
