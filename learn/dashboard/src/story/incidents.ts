// Finds what followed from each kill, pause and fault: who led next, and how long writes stood still.
import type { ClusterEvent, FaultStarted, Key, MachineChanged } from "@flotilla/recording";

export interface Incident {
  at: number;
  cause: "kill" | "pause" | "restart" | "exit" | "off" | "fault";
  targets: readonly Key[];
  /** What a fault does: "cut", "delay 100ms". */
  action?: string;
  /** The machine that was cut off from all others of the targets. */
  alone?: Key;
  /** The faults that still last. */
  faults?: Key[];
  /** How long the fault lasted. */
  lasted_ms?: number;
  /** Whether it hit the store's leader, as far as the events say who that was. */
  hitLeader: boolean;
  /** The store's next leader. */
  election?: { machine: string; after_ms: number; same: boolean };
  /** Schedulers and controller managers that took over. */
  takeovers: { component: string; machine: string; after_ms: number }[];
  /** When the part ran again. */
  back_ms?: number;
  /** When the first write in vain began, and when the next one succeeded. */
  writes?: { from: number; until?: number };
}

/** The check by which flotillad measures how long writes stand still. */
const WRITES = "writes";
/** Events that come longer than this after an action aren't counted as its consequences. */
const CONSEQUENCES_MS = 60_000;
/** The first write in vain may begin so long before the action that stops it. */
const BEFORE_MS = 1000;
/** A process that ends this shortly after an action ended because of it. */
const SAME_CAUSE_MS = 3000;

const machineOf = (key: Key) => key.split("/")[1]!;
/** Whether an action on `target` ends the process: on the process itself, on its machine, or on its member of the store. */
const covers = (target: Key, process: Key) =>
  target === process ||
  (target.startsWith("machine/") && machineOf(target) === machineOf(process)) ||
  (target.startsWith("member/") && process === `process/${machineOf(target)}/etcd`);
const hitsStore = ({ targets }: Incident) => targets.some((target) => target.endsWith("/etcd"));

/** Returns the incidents in these events, oldest first. */
export function findIncidents(events: readonly ClusterEvent[]): Incident[] {
  const incidents: Incident[] = [];
  let leader: string | undefined;
  /** Since when writes stand still. The first write in vain often begins a moment before the action that stops it. */
  let standing: number | undefined;
  const begin = (at: number, cause: Incident["cause"], targets: readonly Key[], action?: string) => {
    const hitLeader = leader !== undefined && targets.some((target) => covers(target, `process/${leader}/etcd`));
    const writes = standing !== undefined && at - standing <= BEFORE_MS && { writes: { from: standing } };
    incidents.push({ at, cause, targets, hitLeader, takeovers: [], ...(action !== undefined && { action }), ...writes });
  };
  for (const event of events) {
    const last = incidents.at(-1);
    const open = last && event.at - last.at <= CONSEQUENCES_MS ? last : undefined;
    switch (event.type) {
      case "acted":
        if (event.action !== "resume") begin(event.at, event.action, event.targets);
        break;
      case "fault-started":
        if (!joinCut(last, event)) {
          begin(event.at, "fault", event.targets, event.action);
          incidents.at(-1)!.faults = [event.fault];
        }
        break;
      case "fault-ended":
        for (const one of incidents) {
          if (!one.faults?.includes(event.fault)) continue;
          one.faults = one.faults.filter((fault) => fault !== event.fault);
          if (one.faults.length === 0) one.lasted_ms = event.at - one.at;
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
      case "machine-changed":
        if (event.state !== "dead" && event.state !== "stopped") break;
        if (!nameMachine(incidents, event)) begin(event.at, "off", [event.machine]);
        break;
      case "process-started":
        if (open && open.back_ms === undefined && open.targets.includes(event.process)) open.back_ms = event.at - open.at;
        break;
      case "role-changed": {
        if (event.role !== "leader") break;
        const machine = machineOf(event.member);
        // Something else may have happened since the leader was hit. For example, controllers end if the election takes long.
        const recent = incidents.filter((one) => !one.election && event.at - one.at <= CONSEQUENCES_MS);
        // The events may not say who led before. Then it was probably the member that was hit last.
        const cause = recent.findLast((one) => one.hitLeader) ?? recent.findLast(hitsStore) ?? open;
        if (cause) cause.election ??= { machine, after_ms: event.at - cause.at, same: machine === leader };
        leader = machine;
        break;
      }
      case "leader-changed": {
        const { at, component, machine } = event;
        const isCause = (incident: Incident) => incident.targets.some((target) => target.endsWith(`/${component}`));
        const cause = incidents.findLast((incident) => at - incident.at <= CONSEQUENCES_MS && isCause(incident)) ?? open;
        cause?.takeovers.push({ component, machine, after_ms: at - cause.at });
        break;
      }
      case "probe":
        if (event.probe !== WRITES) break;
        standing = event.ok ? undefined : event.at;
        if (!event.ok && open) open.writes ??= { from: event.at };
        if (event.ok) for (const { writes } of incidents) if (writes) writes.until ??= event.at;
        break;
    }
  }
  return incidents;
}

/** Whoever cuts a machine off from several others does one thing, although each link has a fault of its own. */
function joinCut(last: Incident | undefined, { at, action, targets, fault }: FaultStarted): boolean {
  if (last?.cause !== "fault" || last.action !== "cut" || action !== "cut" || at - last.at > SAME_CAUSE_MS) return false;
  const shared = targets.filter((target) => (last.alone ? target === last.alone : last.targets.includes(target)));
  if (shared.length !== 1) return false;
  last.alone = shared[0]!;
  last.targets = [...new Set([...last.targets, ...targets])];
  last.faults?.push(fault);
  return true;
}

/**
 * If a machine went off, its processes didn't end one by one. So this makes one incident of theirs.
 * @returns whether there was one, or somebody's action that explains it
 */
function nameMachine(incidents: Incident[], { at, machine }: MachineChanged): boolean {
  const recent = incidents.filter((one) => at - one.at <= SAME_CAUSE_MS);
  if (recent.some(({ cause, targets }) => cause !== "exit" && targets.includes(machine))) return true;
  const [first, ...others] = recent.filter(({ cause, targets }) => cause === "exit" && machineOf(targets[0]!) === machineOf(machine));
  if (!first) return false;
  for (const other of others) {
    first.hitLeader ||= other.hitLeader;
    if (other.election) first.election ??= other.election;
    if (other.writes) first.writes ??= other.writes;
    first.takeovers.push(...other.takeovers);
    incidents.splice(incidents.indexOf(other), 1);
  }
  Object.assign(first, { cause: "off", targets: [machine] });
  return true;
}

/**
 * Returns the last incident after `since`. If that is a process that ended by itself, the action or fault shortly before it comes first:
 * it is what the reader did, and may be the cause. Controllers, for example, end when the store has no leader for so long that they
 * can't renew their lease.
 */
export function lastStory(incidents: readonly Incident[], since: number): Incident[] {
  const last = incidents.at(-1);
  if (last === undefined || last.at <= since) return [];
  const done = incidents.findLast(({ cause }) => cause !== "exit");
  const mayFollow = done !== undefined && done !== last && done.at > since && last.at - done.at <= CONSEQUENCES_MS;
  return mayFollow ? [done, last] : [last];
}
