// Correlates each kill, pause and fault with its effects: the next leader and the duration of the
// write outage.

import { cutsLinks } from "@flotilla/faults";
import type { ClusterEvent, FaultStarted, Key, NodeChanged } from "@flotilla/recording";

export interface Incident {
  at: number;
  cause: "kill" | "pause" | "restart" | "exit" | "off" | "fault";
  targets: readonly Key[];
  /** The action and label of the fault that caused the incident, as in `FaultEntry`. */
  action?: string;
  label?: string;
  /** The node that was partitioned from all other targets. */
  isolated?: Key;
  /** The faults that are still active. */
  faults?: Key[];
  /** How long the fault lasted. */
  lastedMs?: number;
  /** Whether the incident hit the etcd leader, as far as the events identify it. */
  hitLeader: boolean;
  /** The next etcd leader. */
  election?: { node: string; afterMs: number; same: boolean };
  /** Schedulers and controller managers that took over. */
  takeovers: { component: string; node: string; afterMs: number }[];
  /** Time until the process restarted. */
  backMs?: number;
  /** The start of the first failed write, and the time of the next successful one. */
  writes?: { from: number; until?: number };
}

/** The probe with which flotillad measures write availability. */
const WRITES = "writes";
/** Events that come longer than this after an action aren't counted as its consequences. */
const CONSEQUENCES_MS = 60_000;
/** The first failed write may start this long before the action that fails it. */
const BEFORE_MS = 1000;
/** A process exit this soon after an action is attributed to it. */
const SAME_CAUSE_MS = 3000;

const getNodeName = (key: Key) => key.split("/")[1]!;
/**
 * Returns whether an action on `target` affects the process: directly, through its node, or through
 * its etcd member.
 */
const covers = (target: Key, process: Key) =>
  target === process ||
  (target.startsWith("node/") && getNodeName(target) === getNodeName(process)) ||
  (target.startsWith("member/") && process === `process/${getNodeName(target)}/etcd`);
const hitsEtcd = ({ targets }: Incident) => targets.some((target) => target.endsWith("/etcd"));

/** Returns the incidents in these events, oldest first. */
export function findIncidents(events: readonly ClusterEvent[]): Incident[] {
  const incidents: Incident[] = [];
  let leader: string | undefined;
  /**
   * Start of the current write outage. The first failed write often starts just before the action
   * that fails it.
   */
  let outageStart: number | undefined;

  const begin = (
    at: number,
    cause: Incident["cause"],
    targets: readonly Key[],
    fault?: Pick<Incident, "action" | "label" | "faults">,
  ) => {
    const hitLeader =
      leader !== undefined && targets.some((target) => covers(target, `process/${leader}/etcd`));
    const writes = outageStart !== undefined &&
      at - outageStart <= BEFORE_MS && { writes: { from: outageStart } };
    incidents.push({
      at,
      cause,
      targets,
      hitLeader,
      takeovers: [],
      ...fault,
      ...writes,
    });
  };

  for (const event of events) {
    const last = incidents.at(-1);
    const open = last && event.at - last.at <= CONSEQUENCES_MS ? last : undefined;
    switch (event.type) {
      case "acted":
        if (event.action !== "resume") begin(event.at, event.action, event.targets);
        break;
      case "fault-started":
        if (!mergePartition(last, event) && !mergeSameFault(last, event)) {
          const { action, label, fault } = event;
          begin(event.at, "fault", event.targets, { action, label, faults: [fault] });
        }
        break;
      case "fault-ended":
        for (const one of incidents) {
          if (!one.faults?.includes(event.fault)) continue;
          one.faults = one.faults.filter((fault) => fault !== event.fault);
          if (one.faults.length === 0) one.lastedMs = event.at - one.at;
        }
        break;
      case "process-exited": {
        const known = incidents.some(
          ({ at, targets, cause }) =>
            event.at - at <= (cause === "fault" ? CONSEQUENCES_MS : SAME_CAUSE_MS) &&
            targets.some((target) => covers(target, event.process)),
        );
        if (!known) begin(event.at, "exit", [event.process]);
        break;
      }
      case "node-changed":
        if (event.state !== "dead" && event.state !== "stopped") break;
        if (!mergeNodeStop(incidents, event)) begin(event.at, "off", [event.node]);
        break;
      case "process-started":
        if (open && open.backMs === undefined && open.targets.includes(event.process)) {
          open.backMs = event.at - open.at;
        }
        break;
      case "role-changed": {
        if (event.role !== "leader") break;
        const node = getNodeName(event.member);

        // Other incidents may have followed the one that hit the leader. For example, controllers
        // exit if the election takes long.
        const recent = incidents.filter(
          (one) => !one.election && event.at - one.at <= CONSEQUENCES_MS,
        );
        // If the previous leader is unknown, assume it was the member that was hit last.
        const cause = recent.findLast((one) => one.hitLeader) ?? recent.findLast(hitsEtcd) ?? open;
        if (cause) cause.election ??= { node, afterMs: event.at - cause.at, same: node === leader };
        leader = node;
        break;
      }
      case "leader-changed": {
        const { at, component, node } = event;
        const isCause = (incident: Incident) =>
          incident.targets.some((target) => target.endsWith(`/${component}`));
        const cause =
          incidents.findLast(
            (incident) => at - incident.at <= CONSEQUENCES_MS && isCause(incident),
          ) ?? open;
        cause?.takeovers.push({ component, node, afterMs: at - cause.at });
        break;
      }
      case "probe":
        if (event.probe !== WRITES) break;
        outageStart = event.ok ? undefined : event.at;
        if (!event.ok && open) open.writes ??= { from: event.at };
        if (event.ok) for (const { writes } of incidents) if (writes) writes.until ??= event.at;
        break;
    }
  }

  return incidents;
}

/** Merges the per-link faults that partition one node from several others into one incident. */
function mergePartition(
  last: Incident | undefined,
  { at, action, targets, fault }: FaultStarted,
): boolean {
  if (
    last?.cause !== "fault" ||
    !cutsLinks(last.action) ||
    !cutsLinks(action) ||
    at - last.at > SAME_CAUSE_MS
  ) {
    return false;
  }
  const shared = targets.filter((target) =>
    last.isolated ? target === last.isolated : last.targets.includes(target),
  );
  if (shared.length !== 1) return false;
  last.isolated = shared[0];
  last.targets = [...new Set([...last.targets, ...targets])];
  last.faults?.push(fault);
  return true;
}

/** Merges a fault that is injected into several targets at once into one incident. */
function mergeSameFault(
  last: Incident | undefined,
  { at, action, label, targets, fault }: FaultStarted,
): boolean {
  const isSame = last?.cause === "fault" && last.action === action && last.label === label;
  if (!isSame || cutsLinks(action) || !last.faults?.length || at - last.at > SAME_CAUSE_MS) {
    return false;
  }
  last.targets = [...new Set([...last.targets, ...targets])];
  last.faults.push(fault);
  return true;
}

/**
 * Merges the process exits of a stopped node into one incident.
 * @returns whether there were any, or a user action that explains the stop
 */
function mergeNodeStop(incidents: Incident[], { at, node }: NodeChanged): boolean {
  const recent = incidents.filter((one) => at - one.at <= SAME_CAUSE_MS);
  if (recent.some(({ cause, targets }) => cause !== "exit" && targets.includes(node))) return true;
  const [first, ...others] = recent.filter(
    ({ cause, targets }) =>
      cause === "exit" && targets.some((target) => getNodeName(target) === getNodeName(node)),
  );
  if (!first) return false;
  for (const other of others) {
    first.hitLeader ||= other.hitLeader;
    if (other.election) first.election ??= other.election;
    if (other.writes) first.writes ??= other.writes;
    first.takeovers.push(...other.takeovers);
    incidents.splice(incidents.indexOf(other), 1);
  }
  Object.assign(first, { cause: "off", targets: [node] });
  return true;
}

/**
 * Returns the last incident after `since`. If that is a spontaneous process exit, it is preceded by
 * the user's recent action or fault, which may be the cause. For example, controllers exit when
 * etcd has no leader for so long that they can't renew their lease.
 */
export function latestIncidents(incidents: readonly Incident[], since: number): Incident[] {
  const last = incidents.at(-1);
  if (last === undefined || last.at <= since) return [];
  const lastAction = incidents.findLast(({ cause }) => cause !== "exit");
  const mayFollow =
    lastAction !== undefined &&
    lastAction !== last &&
    lastAction.at > since &&
    last.at - lastAction.at <= CONSEQUENCES_MS;
  return mayFollow ? [lastAction, last] : [last];
}
