import { findCondition, type Node, type Taint } from "@flotilla/api";
import type { Readiness } from "./health.ts";
import { evictionTaint, NOT_READY, UNREACHABLE } from "./taints.ts";
import {
  type EvictionRateLimiter,
  evictionRate,
  getZone,
  type ZoneSettings,
  type ZoneSizes,
  zoneState,
} from "./zones.ts";

export interface EvictionDecision {
  /**
   * The NoExecute taint that the node must have, undefined to remove it, or "keep" to change
   * nothing.
   */
  taint: string | undefined | "keep";
  /** Milliseconds until the zone's eviction rate allows the taint. */
  waitMs: number;
}

export const NO_CHANGE: EvictionDecision = { taint: "keep", waitMs: Number.POSITIVE_INFINITY };

/** Decides whether a node must get a NoExecute taint now. */
export function decideEviction(
  node: Node,
  readiness: Readiness,
  zones: ZoneSizes,
  limiter: EvictionRateLimiter,
  settings: ZoneSettings,
): EvictionDecision {
  const now = (taint: EvictionDecision["taint"]) => ({ taint, waitMs: Number.POSITIVE_INFINITY });
  const desired = evictionTaint(readiness);
  // A new node runs no pods yet.
  if (!findCondition(node.status?.conditions, "Ready")) return NO_CHANGE;
  if (!desired) return now(undefined);
  // If no node is ready, this controller is probably partitioned from them, so it evicts no pods
  // (upstream's master disruption mode).
  if (zones.areAllDown) return now(undefined);
  // A node that changes from not-ready to unreachable doesn't count towards the eviction rate
  // again.
  if (hasEvictionTaint(node.spec?.taints)) return now(desired);
  const zone = getZone(node);
  const size = zones.of(zone);
  const token = limiter.take(
    zone,
    evictionRate(
      zoneState(size, settings.unhealthyZoneThreshold),
      size.ready + size.down,
      settings,
    ),
  );
  return token === true ? now(desired) : { taint: "keep", waitMs: token };
}

/**
 * Returns whether one of these taints evicts pods because their node is not ready or unreachable.
 */
export const hasEvictionTaint = (taints: readonly Taint[] = []): boolean =>
  taints.some(
    ({ key, effect }) => effect === "NoExecute" && (key === NOT_READY || key === UNREACHABLE),
  );
