import { findCondition, type Lease, type Node } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { StatusCondition } from "@flotilla/controller";

/**
 * The last heartbeat of a node, timestamped with our own monotonic clock, since the node's clock
 * may be skewed.
 */
export interface Heartbeat {
  /** It changes with each status that the kubelet posts. */
  posted: string;
  /**
   * The latest renewTime of the Lease since then. As upstream, an earlier one isn't a heartbeat, so
   * a node whose clock is set back seems silent until it posts its status.
   */
  renewed: string;
  seenMs: number;
}

export type Readiness = "True" | "False" | "Unknown";

export interface HealthPlan {
  heartbeat: Heartbeat;
  readiness: Readiness;
  /** New status conditions. Only set if the node has sent no heartbeat within the grace period. */
  conditions?: StatusCondition[];
}

/** Conditions that become Unknown if the node is unresponsive. */
const WATCHED = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"];

/**
 * Determines a node's health from its heartbeats (upstream's tryUpdateNodeHealth).
 * @param grace how long a node may go without a heartbeat: `startupMs` applies to nodes that have
 *   never reported, `monitorMs` to all others
 */
export function evaluateNodeHealth(
  node: Node,
  lease: Lease | undefined,
  before: Heartbeat | undefined,
  grace: { monitorMs: number; startupMs: number },
  time: { nowMs: number; monotonicMs: number },
): HealthPlan {
  const conditions = (node.status?.conditions ?? []) as (StatusCondition & {
    lastHeartbeatTime?: string;
  })[];
  const ready = findCondition(conditions, "Ready");
  // The status Unknown was written by this controller, so it is not a heartbeat.
  const posted =
    ready && ready.status !== "Unknown" ? `${ready.lastHeartbeatTime} ${ready.status}` : "";
  const renewTime = lease?.spec?.renewTime ?? "";
  const isRenewed = !before || renewTime > before.renewed;
  const alive = isRenewed || (posted !== "" && posted !== before.posted);
  const heartbeat = {
    posted,
    renewed: isRenewed || posted !== before.posted ? renewTime : before.renewed,
    seenMs: alive ? time.monotonicMs : before.seenMs,
  };
  const allowedMs = ready ? grace.monitorMs : grace.startupMs;
  if (time.monotonicMs - heartbeat.seenMs <= allowedMs) {
    return { heartbeat, readiness: (ready?.status as Readiness) ?? "Unknown" };
  }
  const next = WATCHED.reduce(
    (all, type) => unknown(all, type, node, time.nowMs),
    conditions as StatusCondition[],
  );
  return { heartbeat, readiness: "Unknown", ...(next === conditions ? {} : { conditions: next }) };
}

function unknown(
  conditions: StatusCondition[],
  type: string,
  node: Node,
  nowMs: number,
): StatusCondition[] {
  const old = findCondition(conditions, type);
  if (old?.status === "Unknown") return conditions;

  const time = rfc3339(nowMs);
  if (!old) {
    const never = {
      type,
      status: "Unknown",
      reason: "NodeStatusNeverUpdated",
      message: "Kubelet never posted node status.",
    };
    return [
      ...conditions,
      {
        ...never,
        lastHeartbeatTime: node.metadata.creationTimestamp,
        lastTransitionTime: time,
      } as StatusCondition,
    ];
  }

  const unresponsive = {
    status: "Unknown",
    reason: "NodeStatusUnknown",
    message: "Kubelet stopped posting node status.",
    lastTransitionTime: time,
  };
  return conditions.map((c) => (c.type === type ? { ...c, ...unresponsive } : c));
}
