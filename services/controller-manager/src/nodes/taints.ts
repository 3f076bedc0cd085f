import { findCondition, type Node, type Taint } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { Readiness } from "./health.ts";

const PREFIX = "node.kubernetes.io/";
export const NOT_READY = `${PREFIX}not-ready`;
export const UNREACHABLE = `${PREFIX}unreachable`;

/** Maps a node condition's type and status to the taint that keeps new pods away. */
const OF_CONDITION: Record<string, Record<string, string>> = {
  Ready: { False: NOT_READY, Unknown: UNREACHABLE },
  MemoryPressure: { True: `${PREFIX}memory-pressure` },
  DiskPressure: { True: `${PREFIX}disk-pressure` },
  PIDPressure: { True: `${PREFIX}pid-pressure` },
  NetworkUnavailable: { True: `${PREFIX}network-unavailable` },
};
const UNSCHEDULABLE = `${PREFIX}unschedulable`;
const MANAGED_NO_SCHEDULE = new Set([
  ...Object.values(OF_CONDITION).flatMap((m) => Object.values(m)),
  UNSCHEDULABLE,
]);
const MANAGED_NO_EXECUTE = new Set([NOT_READY, UNREACHABLE]);

/**
 * Returns the NoSchedule taints that the node's conditions require. A new node has been tainted as
 * not ready by the API server. It stays so until it reports for the first time whether it is ready.
 */
function desiredNoSchedule(node: Node): string[] {
  const desired = Object.entries(OF_CONDITION)
    .map(([type, taints]) => {
      const status = findCondition(node.status?.conditions, type)?.status;
      return status && taints[status] ? taints[status] : undefined;
    })
    .filter((taint) => taint !== undefined);
  const isTainted = (node.spec?.taints ?? []).some(
    ({ key, effect }) => key === NOT_READY && effect === "NoSchedule",
  );
  const isNew = isTainted && !findCondition(node.status?.conditions, "Ready");
  return [
    ...desired,
    ...(isNew ? [NOT_READY] : []),
    ...(node.spec?.unschedulable ? [UNSCHEDULABLE] : []),
  ];
}

/** Returns the NoExecute taint for a node's readiness, or undefined if it is ready. */
export function evictionTaint(readiness: Readiness): string | undefined {
  return { True: undefined, False: NOT_READY, Unknown: UNREACHABLE }[readiness];
}

/**
 * Returns the node's new taints, or undefined if they need no change.
 * @param evict the NoExecute taint that the node must have; undefined removes it, and "keep"
 *   changes nothing (rate limits, outages)
 */
export function planTaints(
  node: Node,
  evict: string | undefined | "keep",
  nowMs: number,
): Taint[] | undefined {
  const current = (node.spec?.taints ?? []) as Taint[];
  const noSchedule = desiredNoSchedule(node);

  const shouldKeep = (t: Taint): boolean => {
    if (t.effect === "NoSchedule" && MANAGED_NO_SCHEDULE.has(t.key)) {
      return noSchedule.includes(t.key);
    }
    if (t.effect === "NoExecute" && MANAGED_NO_EXECUTE.has(t.key)) {
      return evict === "keep" || t.key === evict;
    }
    return true;
  };
  const has = (key: string, effect: string) =>
    current.some((t) => t.key === key && t.effect === effect);

  const timeAdded = rfc3339(nowMs);
  const added: Taint[] = noSchedule
    .filter((key) => !has(key, "NoSchedule"))
    .map((key) => ({ key, effect: "NoSchedule", timeAdded }));
  if (evict && evict !== "keep" && !has(evict, "NoExecute")) {
    added.push({ key: evict, effect: "NoExecute", timeAdded });
  }

  const kept = current.filter(shouldKeep);
  return added.length === 0 && kept.length === current.length ? undefined : [...kept, ...added];
}
