import { isConditionTrue, type Node } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ManagerConfig } from "../config.ts";

/** The settings that limit evictions. */
export type ZoneSettings = Pick<
  ManagerConfig,
  "nodeEvictionRate" | "secondaryNodeEvictionRate" | "unhealthyZoneThreshold" | "largeClusterSizeThreshold"
>;

export type ZoneState = "Normal" | "PartialDisruption" | "FullDisruption";

const ZONE = "topology.kubernetes.io/zone";
const REGION = "topology.kubernetes.io/region";

export function zoneOf(node: Node): string {
  const labels = node.metadata.labels ?? {};
  return `${labels[REGION] ?? ""}:${labels[ZONE] ?? ""}`;
}

/**
 * Returns the state of a zone. If all nodes are down, we are probably partitioned from the zone. If most of them and more than two are
 * down, there is a larger problem.
 */
export function zoneState(nodes: Node[], unhealthyThreshold: number): ZoneState {
  const ready = nodes.filter((n) => isConditionTrue(n.status?.conditions, "Ready")).length;
  const down = nodes.length - ready;
  if (ready === 0 && down > 0) return "FullDisruption";
  if (down > 2 && down / nodes.length >= unhealthyThreshold) return "PartialDisruption";
  return "Normal";
}

/** Returns how many nodes per second may be evicted in a zone. */
export function evictionRate(state: ZoneState, zoneSize: number, settings: ZoneSettings): number {
  if (state !== "PartialDisruption") return settings.nodeEvictionRate;
  return zoneSize > settings.largeClusterSizeThreshold ? settings.secondaryNodeEvictionRate : 0;
}

/**
 * Rate-limits evictions with a token bucket for each zone. A bucket holds at most one token, and is refilled at the zone's current rate.
 */
export class EvictionRateLimiter {
  private readonly clock: Clock;
  private readonly zones = new Map<string, { tokens: number; at_ms: number }>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Takes a token. Returns true if there was one, and otherwise the milliseconds until there will be one (Infinity if the rate is
   * 0).
   */
  take(zone: string, perSecond: number): true | number {
    const now = this.clock.monotonic();
    const bucket = this.zones.get(zone) ?? { tokens: 1, at_ms: now };
    bucket.tokens = Math.min(1, bucket.tokens + ((now - bucket.at_ms) / 1000) * perSecond);
    bucket.at_ms = now;
    this.zones.set(zone, bucket);
    if (perSecond <= 0) return Number.POSITIVE_INFINITY;
    if (bucket.tokens < 1) return ((1 - bucket.tokens) / perSecond) * 1000;
    bucket.tokens -= 1;
    return true;
  }
}
